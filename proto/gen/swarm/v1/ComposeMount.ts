// Original file: proto/compose.proto


export interface ComposeMountInput {
  'type'?: (string);
  'source'?: (string);
  'target'?: (string);
  'read_only'?: (boolean);
}

export interface ComposeMount {
  'type': (string);
  'source': (string);
  'target': (string);
  'read_only': (boolean);
}
