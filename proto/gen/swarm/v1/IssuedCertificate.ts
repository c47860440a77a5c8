// Original file: proto/route.proto


export interface IssuedCertificateInput {
  'chain'?: (string);
  'key'?: (string);
  'not_before'?: (string);
  'not_after'?: (string);
  'issuer_id'?: (string);
  'profile'?: (string);
  'renew_at'?: (string);
  'renewal_id'?: (string);
  'advice_at'?: (string);
  'by_dns'?: (boolean);
}

export interface IssuedCertificate {
  'chain': (string);
  'key': (string);
  'not_before': (string);
  'not_after': (string);
  'issuer_id': (string);
  'profile': (string);
  'renew_at': (string);
  'renewal_id': (string);
  'advice_at': (string);
  'by_dns': (boolean);
}
