// Original file: proto/access.proto


export interface RevokeGrantsRequestInput {
  'ref'?: (string);
}

export interface RevokeGrantsRequest {
  'ref': (string);
}
