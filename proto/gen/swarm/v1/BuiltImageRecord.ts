// Original file: proto/revision.proto


export interface _swarm_v1_BuiltImageRecord_BaseInput {
  'name'?: (string);
  'digests'?: (string)[];
}

export interface _swarm_v1_BuiltImageRecord_Base {
  'name': (string);
  'digests': (string)[];
}

export interface BuiltImageRecordInput {
  'name'?: (string);
  'bases'?: (_swarm_v1_BuiltImageRecord_BaseInput)[];
}

export interface BuiltImageRecord {
  'name': (string);
  'bases': (_swarm_v1_BuiltImageRecord_Base)[];
}
