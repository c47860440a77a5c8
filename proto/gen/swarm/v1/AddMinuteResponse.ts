// Original file: proto/usage.proto


export interface AddMinuteResponseInput {
}

export interface AddMinuteResponse {
}
