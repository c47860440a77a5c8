// Original file: proto/fileset.proto


export interface UploadFilesetResponseInput {
}

export interface UploadFilesetResponse {
}
