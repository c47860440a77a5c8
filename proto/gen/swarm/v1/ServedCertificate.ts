// Original file: proto/route.proto


export interface ServedCertificateInput {
  'key'?: (string);
  'pem'?: (string);
}

export interface ServedCertificate {
  'key': (string);
  'pem': (string);
}
