// Original file: proto/revision.proto


// Original file: proto/revision.proto

export const _swarm_v1_VariableFinding_Use = {
  other: 'other',
  password: 'password',
  mount_source: 'mount_source',
} as const;

export type _swarm_v1_VariableFinding_UseInput =
  | 'other'
  | 0
  | 'password'
  | 1
  | 'mount_source'
  | 2

export type _swarm_v1_VariableFinding_Use = typeof _swarm_v1_VariableFinding_Use[keyof typeof _swarm_v1_VariableFinding_Use]

export interface VariableFindingInput {
  'name'?: (string);
  'services'?: (string)[];
  'use'?: (_swarm_v1_VariableFinding_UseInput);
  'is_missing'?: (boolean);
}

export interface VariableFinding {
  'name': (string);
  'services': (string)[];
  'use': (_swarm_v1_VariableFinding_Use);
  'is_missing': (boolean);
}
