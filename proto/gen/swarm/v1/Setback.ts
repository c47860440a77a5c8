// Original file: proto/route.proto


export interface SetbackInput {
  'problem'?: (string);
  'count'?: (number);
  'at'?: (string);
  'retry_at'?: (string);
  'settings'?: (string);
  'sight'?: (string);
  'by_dns'?: (boolean);
}

export interface Setback {
  'problem': (string);
  'count': (number);
  'at': (string);
  'retry_at': (string);
  'settings': (string);
  'sight': (string);
  'by_dns': (boolean);
}
