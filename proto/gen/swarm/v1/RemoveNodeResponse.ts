// Original file: proto/requests.proto


export interface RemoveNodeResponseInput {
}

export interface RemoveNodeResponse {
}
