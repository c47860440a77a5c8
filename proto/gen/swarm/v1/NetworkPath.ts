// Original file: proto/network-check.proto


export interface NetworkPathInput {
  'node_id'?: (string);
  'port'?: (number);
  'encrypted'?: (boolean);
  'mtu'?: (number);
  'carried'?: (number);
  'may_lack_icmp'?: (boolean);
}

export interface NetworkPath {
  'node_id': (string);
  'port': (number);
  'encrypted': (boolean);
  'mtu': (number);
  'carried': (number);
  'may_lack_icmp': (boolean);
}
