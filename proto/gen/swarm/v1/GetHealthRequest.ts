// Original file: proto/health.proto


export interface GetHealthRequestInput {
}

export interface GetHealthRequest {
}
