// Original file: proto/network-check.proto


export interface FindListenersRequestInput {
  'ports'?: (string)[];
}

export interface FindListenersRequest {
  'ports': (string)[];
}
