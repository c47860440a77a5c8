// Original file: proto/route.proto


export interface LostTargetInput {
  'key'?: (string);
}

export interface LostTarget {
  'key': (string);
}
