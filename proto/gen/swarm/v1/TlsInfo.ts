// Original file: proto/node-description.proto


export interface TlsInfoInput {
  'issuer'?: (string);
  'roots'?: (string)[];
}

export interface TlsInfo {
  'issuer': (string);
  'roots': (string)[];
}
