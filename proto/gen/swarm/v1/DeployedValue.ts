// Original file: proto/revision.proto


export interface DeployedValueInput {
  'name'?: (string);
  'secret_id'?: (string);
  'former_secret_id'?: (string);
}

export interface DeployedValue {
  'name': (string);
  'secret_id': (string);
  'former_secret_id': (string);
}
