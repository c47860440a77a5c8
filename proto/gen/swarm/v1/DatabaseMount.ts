// Original file: proto/host-path.proto


export interface DatabaseMountInput {
  'target'?: (string);
  'volume'?: (string);
  'path'?: (string);
  'database'?: (string);
}

export interface DatabaseMount {
  'target': (string);
  'volume': (string);
  'path': (string);
  'database': (string);
}
