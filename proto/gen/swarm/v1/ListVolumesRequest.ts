// Original file: proto/volume.proto


export interface ListVolumesRequestInput {
}

export interface ListVolumesRequest {
}
