// Original file: proto/node-description.proto


export interface OwnListenerInput {
  'flag'?: (string);
  'address'?: (string);
  'port'?: (number);
}

export interface OwnListener {
  'flag': (string);
  'address': (string);
  'port': (number);
}
