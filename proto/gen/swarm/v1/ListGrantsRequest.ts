// Original file: proto/access.proto


export interface ListGrantsRequestInput {
  'own_copy'?: (boolean);
  'with_certificates'?: (boolean);
  '_with_certificates'?: "with_certificates";
}

export interface ListGrantsRequest {
  'own_copy': (boolean);
  'with_certificates'?: (boolean);
}
