// Original file: proto/channel.proto


export interface GetOutageRequestInput {
}

export interface GetOutageRequest {
}
