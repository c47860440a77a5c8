// Original file: proto/release.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/release.proto

export const _swarm_v1_RevisionNumbers_Kind = {
  stack: 'stack',
  service: 'service',
} as const;

export type _swarm_v1_RevisionNumbers_KindInput =
  | 'stack'
  | 0
  | 'service'
  | 1

export type _swarm_v1_RevisionNumbers_Kind = typeof _swarm_v1_RevisionNumbers_Kind[keyof typeof _swarm_v1_RevisionNumbers_Kind]

export interface RevisionNumbersInput {
  'kind'?: (_swarm_v1_RevisionNumbers_KindInput);
  'name'?: (string);
  'numbers'?: (number | string | Long)[];
}

export interface RevisionNumbers {
  'kind': (_swarm_v1_RevisionNumbers_Kind);
  'name': (string);
  'numbers': (number)[];
}
