// Original file: proto/requests.proto


export interface GetClusterRequestInput {
}

export interface GetClusterRequest {
}
