// Original file: proto/release.proto


export interface PurgeStackResponseInput {
}

export interface PurgeStackResponse {
}
