// Original file: proto/volume.proto


export interface RemoveVolumeCopyResponseInput {
}

export interface RemoveVolumeCopyResponse {
}
