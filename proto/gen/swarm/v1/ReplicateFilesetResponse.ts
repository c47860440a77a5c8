// Original file: proto/fileset.proto


export interface ReplicateFilesetResponseInput {
}

export interface ReplicateFilesetResponse {
}
