// Original file: proto/anonymous-volume.proto


export interface FindImageVolumesRequestInput {
  'images'?: (string)[];
}

export interface FindImageVolumesRequest {
  'images': (string)[];
}
