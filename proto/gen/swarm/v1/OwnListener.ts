// Original file: proto/objects.proto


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
