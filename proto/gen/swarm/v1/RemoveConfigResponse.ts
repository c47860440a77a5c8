// Original file: proto/requests.proto


export interface RemoveConfigResponseInput {
}

export interface RemoveConfigResponse {
}
