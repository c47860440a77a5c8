// Original file: proto/route.proto


export interface NodeAddressInput {
  'address'?: (string);
  'node_id'?: (string);
}

export interface NodeAddress {
  'address': (string);
  'node_id': (string);
}
