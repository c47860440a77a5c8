// Original file: proto/dns.proto


// Original file: proto/dns.proto

export const _swarm_v1_DnsAccess_Provider = {
  cloudflare: 'cloudflare',
  rfc2136: 'rfc2136',
  webhook: 'webhook',
} as const;

export type _swarm_v1_DnsAccess_ProviderInput =
  | 'cloudflare'
  | 0
  | 'rfc2136'
  | 1
  | 'webhook'
  | 2

export type _swarm_v1_DnsAccess_Provider = typeof _swarm_v1_DnsAccess_Provider[keyof typeof _swarm_v1_DnsAccess_Provider]

export interface DnsAccessInput {
  'provider'?: (_swarm_v1_DnsAccess_ProviderInput);
  'server'?: (string);
  'secret'?: (string);
  'ca_certificate'?: (string);
}

export interface DnsAccess {
  'provider': (_swarm_v1_DnsAccess_Provider);
  'server': (string);
  'secret': (string);
  'ca_certificate': (string);
}
