// Original file: proto/variable.proto


export interface VariableReferenceInput {
  'name'?: (string);
  'secret_id'?: (string);
  'secret_name'?: (string);
  'in_files'?: (boolean);
}

export interface VariableReference {
  'name': (string);
  'secret_id': (string);
  'secret_name': (string);
  'in_files': (boolean);
}
