// Original file: proto/network-check.proto


export interface TestTunnelsRequestInput {
}

export interface TestTunnelsRequest {
}
