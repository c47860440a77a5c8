// Original file: proto/requests.proto


export interface NodeVerdictInput {
  'node_id'?: (string);
  'hostname'?: (string);
  'refusals'?: (string)[];
}

export interface NodeVerdict {
  'node_id': (string);
  'hostname': (string);
  'refusals': (string)[];
}
