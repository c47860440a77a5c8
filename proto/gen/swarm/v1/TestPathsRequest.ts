// Original file: proto/network-check.proto


export interface TestPathsRequestInput {
  'node_id'?: (string);
}

export interface TestPathsRequest {
  'node_id': (string);
}
