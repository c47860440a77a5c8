// Original file: proto/follow.proto

import type { GitCommitInput as _swarm_v1_GitCommitInput, GitCommit as _swarm_v1_GitCommit } from '../../swarm/v1/GitCommit.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/follow.proto

export const _swarm_v1_FollowAttempt_State = {
  preparing: 'preparing',
  deploying: 'deploying',
  deployed: 'deployed',
  unchanged: 'unchanged',
  failed: 'failed',
  awaits_consent: 'awaits_consent',
  cancelled: 'cancelled',
} as const;

export type _swarm_v1_FollowAttempt_StateInput =
  | 'preparing'
  | 0
  | 'deploying'
  | 1
  | 'deployed'
  | 2
  | 'unchanged'
  | 3
  | 'failed'
  | 4
  | 'awaits_consent'
  | 5
  | 'cancelled'
  | 6

export type _swarm_v1_FollowAttempt_State = typeof _swarm_v1_FollowAttempt_State[keyof typeof _swarm_v1_FollowAttempt_State]

export interface FollowAttemptInput {
  'id'?: (string);
  'commit'?: (_swarm_v1_GitCommitInput | null);
  'state'?: (_swarm_v1_FollowAttempt_StateInput);
  'started_at'?: (string);
  'ended_at'?: (string);
  'revision'?: (number | string | Long);
  'error_code'?: (string);
  'message'?: (string);
  'log'?: (string);
  'interruptions'?: (number);
  'missing_consents'?: (string)[];
  'warnings'?: (string)[];
  'is_rolled_back'?: (boolean);
  'superseded_builds'?: (number);
  'plan'?: (string);
  'downtimes'?: (string)[];
}

export interface FollowAttempt {
  'id': (string);
  'commit': (_swarm_v1_GitCommit | null);
  'state': (_swarm_v1_FollowAttempt_State);
  'started_at': (string);
  'ended_at': (string);
  'revision': (number);
  'error_code': (string);
  'message': (string);
  'log': (string);
  'interruptions': (number);
  'missing_consents': (string)[];
  'warnings': (string)[];
  'is_rolled_back': (boolean);
  'superseded_builds': (number);
  'plan': (string);
  'downtimes': (string)[];
}
