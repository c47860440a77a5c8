// Original file: proto/objects.proto


export interface RunInput {
  'service_id'?: (string);
  'renewed_at'?: (string);
  'exclusive'?: (boolean);
  'end_reason'?: (string);
}

export interface Run {
  'service_id': (string);
  'renewed_at': (string);
  'exclusive': (boolean);
  'end_reason': (string);
}
