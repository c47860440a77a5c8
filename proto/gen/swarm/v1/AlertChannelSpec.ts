// Original file: proto/channel.proto


// Original file: proto/channel.proto

export const _swarm_v1_AlertChannelSpec_Kind = {
  webhook: 'webhook',
  ntfy: 'ntfy',
  slack: 'slack',
  discord: 'discord',
  telegram: 'telegram',
  email: 'email',
  alertmanager: 'alertmanager',
  deadman: 'deadman',
} as const;

export type _swarm_v1_AlertChannelSpec_KindInput =
  | 'webhook'
  | 0
  | 'ntfy'
  | 1
  | 'slack'
  | 2
  | 'discord'
  | 3
  | 'telegram'
  | 4
  | 'email'
  | 5
  | 'alertmanager'
  | 6
  | 'deadman'
  | 7

export type _swarm_v1_AlertChannelSpec_Kind = typeof _swarm_v1_AlertChannelSpec_Kind[keyof typeof _swarm_v1_AlertChannelSpec_Kind]

export interface AlertChannelSpecInput {
  'name'?: (string);
  'kind'?: (_swarm_v1_AlertChannelSpec_KindInput);
  'url'?: (string);
  'signing_secret'?: (string);
  'ca_certificate'?: (string);
  'deploy_stacks'?: (string)[];
}

export interface AlertChannelSpec {
  'name': (string);
  'kind': (_swarm_v1_AlertChannelSpec_Kind);
  'url': (string);
  'signing_secret': (string);
  'ca_certificate': (string);
  'deploy_stacks': (string)[];
}
