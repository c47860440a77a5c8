// Original file: proto/release.proto


// Original file: proto/release.proto

export const _swarm_v1_ObjectName_Kind = {
  network: 'network',
  secret: 'secret',
  config: 'config',
} as const;

export type _swarm_v1_ObjectName_KindInput =
  | 'network'
  | 0
  | 'secret'
  | 1
  | 'config'
  | 2

export type _swarm_v1_ObjectName_Kind = typeof _swarm_v1_ObjectName_Kind[keyof typeof _swarm_v1_ObjectName_Kind]

export interface ObjectNameInput {
  'kind'?: (_swarm_v1_ObjectName_KindInput);
  'id'?: (string);
  'name'?: (string);
}

export interface ObjectName {
  'kind': (_swarm_v1_ObjectName_Kind);
  'id': (string);
  'name': (string);
}
