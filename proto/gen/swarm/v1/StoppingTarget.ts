// Original file: proto/route.proto


export interface StoppingTargetInput {
  'key'?: (string);
  'is_draining'?: (boolean);
}

export interface StoppingTarget {
  'key': (string);
  'is_draining': (boolean);
}
