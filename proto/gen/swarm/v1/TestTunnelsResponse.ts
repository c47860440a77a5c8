// Original file: proto/network-check.proto


export interface TestTunnelsResponseInput {
}

export interface TestTunnelsResponse {
}
