// Original file: proto/ca.proto


export interface GetRootCaCertificateResponseInput {
  'certificate'?: (Buffer | Uint8Array | string);
  'succeeded_at'?: (string);
}

export interface GetRootCaCertificateResponse {
  'certificate': (Buffer);
  'succeeded_at': (string);
}
