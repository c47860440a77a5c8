// Original file: proto/network-check.proto


export interface NodeListenerInput {
  'port'?: (string);
  'program'?: (string);
  'hostname'?: (string);
  'address'?: (string);
}

export interface NodeListener {
  'port': (string);
  'program': (string);
  'hostname': (string);
  'address': (string);
}
