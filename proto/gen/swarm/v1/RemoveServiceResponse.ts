// Original file: proto/requests.proto


export interface RemoveServiceResponseInput {
}

export interface RemoveServiceResponse {
}
