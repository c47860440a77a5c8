// Original file: proto/route.proto


export interface ListRoutesRequestInput {
}

export interface ListRoutesRequest {
}
