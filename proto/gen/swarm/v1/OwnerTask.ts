// Original file: proto/objects.proto


export interface OwnerTaskInput {
  'id'?: (string);
  'node_id'?: (string);
}

export interface OwnerTask {
  'id': (string);
  'node_id': (string);
}
