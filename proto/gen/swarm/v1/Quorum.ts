// Original file: proto/service.proto


export interface QuorumInput {
  'group'?: (string);
  'disabled'?: (boolean);
}

export interface Quorum {
  'group': (string);
  'disabled': (boolean);
}
