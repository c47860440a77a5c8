// Original file: proto/usage.proto


export interface ListUsageBlocksRequestInput {
}

export interface ListUsageBlocksRequest {
}
