// Original file: proto/requests.proto


export interface IssueApiCertificateResponseInput {
  'certificate'?: (Buffer | Uint8Array | string);
  'root'?: (Buffer | Uint8Array | string);
}

export interface IssueApiCertificateResponse {
  'certificate': (Buffer);
  'root': (Buffer);
}
