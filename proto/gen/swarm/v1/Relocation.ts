// Original file: proto/task-stop.proto


export interface RelocationInput {
  'reason'?: (string);
  'requested_at'?: (string);
  'node_id'?: (string);
}

export interface Relocation {
  'reason': (string);
  'requested_at': (string);
  'node_id': (string);
}
