// Original file: proto/route.proto


export interface ProxyRecordInput {
  'key'?: (string);
  'image'?: (string);
  'trusted_networks'?: (string)[];
  'acme_thumbprint'?: (string);
}

export interface ProxyRecord {
  'key': (string);
  'image': (string);
  'trusted_networks': (string)[];
  'acme_thumbprint': (string);
}
