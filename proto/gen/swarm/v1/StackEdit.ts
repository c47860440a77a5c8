// Original file: proto/stack-definition.proto


export interface _swarm_v1_StackEdit_OriginalInput {
  'path'?: (string);
  'data'?: (Buffer | Uint8Array | string);
  'is_missing'?: (boolean);
  'is_deleted'?: (boolean);
}

export interface _swarm_v1_StackEdit_Original {
  'path': (string);
  'data': (Buffer);
  'is_missing': (boolean);
  'is_deleted': (boolean);
}

export interface StackEditInput {
  'originals'?: (_swarm_v1_StackEdit_OriginalInput)[];
  'variables'?: (string)[];
  'author'?: (string);
}

export interface StackEdit {
  'originals': (_swarm_v1_StackEdit_Original)[];
  'variables': (string)[];
  'author': (string);
}
