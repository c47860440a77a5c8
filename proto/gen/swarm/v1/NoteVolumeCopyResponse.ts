// Original file: proto/volume.proto


export interface NoteVolumeCopyResponseInput {
}

export interface NoteVolumeCopyResponse {
}
