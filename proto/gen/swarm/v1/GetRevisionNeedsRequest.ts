// Original file: proto/release.proto


export interface GetRevisionNeedsRequestInput {
}

export interface GetRevisionNeedsRequest {
}
