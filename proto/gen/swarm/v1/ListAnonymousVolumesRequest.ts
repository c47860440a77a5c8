// Original file: proto/anonymous-volume.proto


export interface ListAnonymousVolumesRequestInput {
  'services'?: (string)[];
  'node_ids'?: (string)[];
}

export interface ListAnonymousVolumesRequest {
  'services': (string)[];
  'node_ids': (string)[];
}
