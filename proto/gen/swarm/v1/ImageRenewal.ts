// Original file: proto/image.proto


export interface ImageRenewalInput {
  'pin'?: (string);
  'node_id'?: (string);
  'former_problem'?: (string);
  'failure'?: (string);
}

export interface ImageRenewal {
  'pin': (string);
  'node_id': (string);
  'former_problem': (string);
  'failure': (string);
}
