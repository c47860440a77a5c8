// Original file: proto/requests.proto


export interface GetUnlockKeyRequestInput {
}

export interface GetUnlockKeyRequest {
}
