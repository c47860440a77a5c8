// Original file: proto/network-check.proto


export interface VerifyNetworksRequestInput {
}

export interface VerifyNetworksRequest {
}
