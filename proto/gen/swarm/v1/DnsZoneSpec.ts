// Original file: proto/dns.proto

import type { DnsAccessInput as _swarm_v1_DnsAccessInput, DnsAccess as _swarm_v1_DnsAccess } from '../../swarm/v1/DnsAccess.js';

// Original file: proto/dns.proto

export const _swarm_v1_DnsZoneSpec_Keeps = {
  routes: 'routes',
  names: 'names',
  nothing: 'nothing',
} as const;

export type _swarm_v1_DnsZoneSpec_KeepsInput =
  | 'routes'
  | 0
  | 'names'
  | 1
  | 'nothing'
  | 2

export type _swarm_v1_DnsZoneSpec_Keeps = typeof _swarm_v1_DnsZoneSpec_Keeps[keyof typeof _swarm_v1_DnsZoneSpec_Keeps]

export interface DnsZoneSpecInput {
  'name'?: (string);
  'access'?: (_swarm_v1_DnsAccessInput | null);
  'keeps'?: (_swarm_v1_DnsZoneSpec_KeepsInput);
  'names'?: (string)[];
  'ttl'?: (number);
  'proxied'?: (boolean);
  'deploy_names'?: (string)[];
}

export interface DnsZoneSpec {
  'name': (string);
  'access': (_swarm_v1_DnsAccess | null);
  'keeps': (_swarm_v1_DnsZoneSpec_Keeps);
  'names': (string)[];
  'ttl': (number);
  'proxied': (boolean);
  'deploy_names': (string)[];
}
