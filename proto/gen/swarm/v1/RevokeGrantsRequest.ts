// Original file: proto/access.proto


export interface RevokeGrantsRequestInput {
  'ref'?: (string);
  'with_certificates'?: (boolean);
  '_with_certificates'?: "with_certificates";
}

export interface RevokeGrantsRequest {
  'ref': (string);
  'with_certificates'?: (boolean);
}
