// Original file: proto/container.proto


export interface ProjectMountInput {
  'path'?: (string);
  'digest'?: (string);
  'file'?: (string);
  'target'?: (string);
  'volume'?: (string);
  'is_data'?: (boolean);
  'is_bound'?: (boolean);
}

export interface ProjectMount {
  'path': (string);
  'digest': (string);
  'file': (string);
  'target': (string);
  'volume': (string);
  'is_data': (boolean);
  'is_bound': (boolean);
}
