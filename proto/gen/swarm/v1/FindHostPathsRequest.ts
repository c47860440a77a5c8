// Original file: proto/host-path.proto


export interface FindHostPathsRequestInput {
  'paths'?: (string)[];
}

export interface FindHostPathsRequest {
  'paths': (string)[];
}
