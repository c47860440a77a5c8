// Original file: proto/access.proto


export interface ListGrantsRequestInput {
  'own_copy'?: (boolean);
}

export interface ListGrantsRequest {
  'own_copy': (boolean);
}
