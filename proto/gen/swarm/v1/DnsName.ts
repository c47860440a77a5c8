// Original file: proto/dns.proto


// Original file: proto/dns.proto

export const _swarm_v1_DnsName_State = {
  kept: 'kept',
  waiting: 'waiting',
  foreign: 'foreign',
  forbidden: 'forbidden',
  failed: 'failed',
  unused: 'unused',
} as const;

export type _swarm_v1_DnsName_StateInput =
  | 'kept'
  | 0
  | 'waiting'
  | 1
  | 'foreign'
  | 2
  | 'forbidden'
  | 3
  | 'failed'
  | 4
  | 'unused'
  | 5

export type _swarm_v1_DnsName_State = typeof _swarm_v1_DnsName_State[keyof typeof _swarm_v1_DnsName_State]

export interface DnsNameInput {
  'name'?: (string);
  'state'?: (_swarm_v1_DnsName_StateInput);
  'detail'?: (string);
  'unused_since'?: (string);
}

export interface DnsName {
  'name': (string);
  'state': (_swarm_v1_DnsName_State);
  'detail': (string);
  'unused_since': (string);
}
