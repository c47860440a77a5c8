// Original file: proto/release.proto


export interface SetStoppedResponseInput {
}

export interface SetStoppedResponse {
}
