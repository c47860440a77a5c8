// Original file: proto/health.proto


export interface ListSilencesRequestInput {
}

export interface ListSilencesRequest {
}
