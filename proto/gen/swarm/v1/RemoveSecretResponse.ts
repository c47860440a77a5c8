// Original file: proto/requests.proto


export interface RemoveSecretResponseInput {
}

export interface RemoveSecretResponse {
}
