// Original file: proto/node-description.proto


// Original file: proto/node-description.proto

export const _swarm_v1_HostSubnet_Kind = {
  routed: 'routed',
  connected: 'connected',
  contacted: 'contacted',
  overlay: 'overlay',
} as const;

export type _swarm_v1_HostSubnet_KindInput =
  | 'routed'
  | 0
  | 'connected'
  | 1
  | 'contacted'
  | 2
  | 'overlay'
  | 3

export type _swarm_v1_HostSubnet_Kind = typeof _swarm_v1_HostSubnet_Kind[keyof typeof _swarm_v1_HostSubnet_Kind]

export interface HostSubnetInput {
  'subnet'?: (string);
  'device'?: (string);
  'kind'?: (_swarm_v1_HostSubnet_KindInput);
}

export interface HostSubnet {
  'subnet': (string);
  'device': (string);
  'kind': (_swarm_v1_HostSubnet_Kind);
}
