// Original file: proto/release.proto


export interface PromoteResponseInput {
}

export interface PromoteResponse {
}
