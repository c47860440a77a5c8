// Original file: proto/fileset.proto


export interface FindProjectVolumesRequestInput {
  'stack'?: (string);
  'names'?: (string)[];
}

export interface FindProjectVolumesRequest {
  'stack': (string);
  'names': (string)[];
}
