// Original file: proto/follow.proto


// Original file: proto/follow.proto

export const _swarm_v1_WaitingCommit_Hold = {
  none: 'none',
  release: 'release',
  builds: 'builds',
  operation: 'operation',
  host: 'host',
  backoff: 'backoff',
  earlier_build: 'earlier_build',
} as const;

export type _swarm_v1_WaitingCommit_HoldInput =
  | 'none'
  | 0
  | 'release'
  | 1
  | 'builds'
  | 2
  | 'operation'
  | 3
  | 'host'
  | 4
  | 'backoff'
  | 5
  | 'earlier_build'
  | 6

export type _swarm_v1_WaitingCommit_Hold = typeof _swarm_v1_WaitingCommit_Hold[keyof typeof _swarm_v1_WaitingCommit_Hold]

export interface WaitingCommitInput {
  'commit_id'?: (string);
  'since'?: (string);
  'hold'?: (_swarm_v1_WaitingCommit_HoldInput);
}

export interface WaitingCommit {
  'commit_id': (string);
  'since': (string);
  'hold': (_swarm_v1_WaitingCommit_Hold);
}
