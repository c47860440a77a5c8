// Original file: proto/encryption.proto


export interface TunnelDetourInput {
  'node_id'?: (string);
  'addr'?: (string);
}

export interface TunnelDetour {
  'node_id': (string);
  'addr': (string);
}
