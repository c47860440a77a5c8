// Original file: proto/requests.proto


export interface IssueApiCertificateRequestInput {
  'name'?: (string);
  'csr'?: (Buffer | Uint8Array | string);
  'days'?: (number);
  'hosts'?: (string)[];
  'revoke'?: (boolean);
}

export interface IssueApiCertificateRequest {
  'name': (string);
  'csr': (Buffer);
  'days': (number);
  'hosts': (string)[];
  'revoke': (boolean);
}
