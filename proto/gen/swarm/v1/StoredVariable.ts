// Original file: proto/variable.proto


// Original file: proto/variable.proto

export const _swarm_v1_StoredVariable_Shape = {
  word: 'word',
  empty: 'empty',
  words: 'words',
} as const;

export type _swarm_v1_StoredVariable_ShapeInput =
  | 'word'
  | 0
  | 'empty'
  | 1
  | 'words'
  | 2

export type _swarm_v1_StoredVariable_Shape = typeof _swarm_v1_StoredVariable_Shape[keyof typeof _swarm_v1_StoredVariable_Shape]

export interface StoredVariableInput {
  'name'?: (string);
  'secret_id'?: (string);
  'secret_name'?: (string);
  'shape'?: (_swarm_v1_StoredVariable_ShapeInput);
  'is_plain'?: (boolean);
  'value'?: (string);
  'set_at'?: (string);
  'author'?: (string);
  'import_digest'?: (string);
  'derived_from'?: (string)[];
}

export interface StoredVariable {
  'name': (string);
  'secret_id': (string);
  'secret_name': (string);
  'shape': (_swarm_v1_StoredVariable_Shape);
  'is_plain': (boolean);
  'value': (string);
  'set_at': (string);
  'author': (string);
  'import_digest': (string);
  'derived_from': (string)[];
}
