// Original file: proto/dispatcher.proto


export interface PortListenerInput {
  'port'?: (string);
  'program'?: (string);
  'address'?: (string);
}

export interface PortListener {
  'port': (string);
  'program': (string);
  'address': (string);
}
