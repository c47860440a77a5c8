// Original file: proto/relay.proto


export interface SessionEndInput {
  'code'?: (string);
  'text'?: (string);
  'manager'?: (string);
}

export interface SessionEnd {
  'code': (string);
  'text': (string);
  'manager': (string);
}
