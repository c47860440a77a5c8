// Original file: proto/release.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/release.proto

export const _swarm_v1_RevisionNeeds_Revisions_Kind = {
  stack: 'stack',
  service: 'service',
} as const;

export type _swarm_v1_RevisionNeeds_Revisions_KindInput =
  | 'stack'
  | 0
  | 'service'
  | 1

export type _swarm_v1_RevisionNeeds_Revisions_Kind = typeof _swarm_v1_RevisionNeeds_Revisions_Kind[keyof typeof _swarm_v1_RevisionNeeds_Revisions_Kind]

export interface _swarm_v1_RevisionNeeds_PayloadInput {
  'id'?: (string);
  'revisions'?: (_swarm_v1_RevisionNeeds_RevisionsInput)[];
}

export interface _swarm_v1_RevisionNeeds_Payload {
  'id': (string);
  'revisions': (_swarm_v1_RevisionNeeds_Revisions)[];
}

export interface _swarm_v1_RevisionNeeds_RevisionsInput {
  'kind'?: (_swarm_v1_RevisionNeeds_Revisions_KindInput);
  'name'?: (string);
  'numbers'?: (number | string | Long)[];
}

export interface _swarm_v1_RevisionNeeds_Revisions {
  'kind': (_swarm_v1_RevisionNeeds_Revisions_Kind);
  'name': (string);
  'numbers': (number)[];
}

export interface RevisionNeedsInput {
  'payloads'?: (_swarm_v1_RevisionNeeds_PayloadInput)[];
  'images'?: (string)[];
}

export interface RevisionNeeds {
  'payloads': (_swarm_v1_RevisionNeeds_Payload)[];
  'images': (string)[];
}
