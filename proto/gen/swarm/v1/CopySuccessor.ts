// Original file: proto/volume.proto


export interface CopySuccessorInput {
  'node'?: (string);
  'mark'?: (string);
  'since'?: (string);
  'settled_at'?: (string);
}

export interface CopySuccessor {
  'node': (string);
  'mark': (string);
  'since': (string);
  'settled_at': (string);
}
