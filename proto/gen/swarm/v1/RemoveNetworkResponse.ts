// Original file: proto/requests.proto


export interface RemoveNetworkResponseInput {
}

export interface RemoveNetworkResponse {
}
