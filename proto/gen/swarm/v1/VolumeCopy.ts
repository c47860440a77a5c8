// Original file: proto/volume.proto

import type { CopySuccessorInput as _swarm_v1_CopySuccessorInput, CopySuccessor as _swarm_v1_CopySuccessor } from '../../swarm/v1/CopySuccessor.js';

// Original file: proto/volume.proto

export const _swarm_v1_VolumeCopy_Cause = {
  forked: 'forked',
  guessed: 'guessed',
  lost: 'lost',
  written: 'written',
  replica: 'replica',
  found: 'found',
  failed_over: 'failed_over',
  ahead: 'ahead',
  left: 'left',
} as const;

export type _swarm_v1_VolumeCopy_CauseInput =
  | 'forked'
  | 0
  | 'guessed'
  | 1
  | 'lost'
  | 2
  | 'written'
  | 3
  | 'replica'
  | 4
  | 'found'
  | 5
  | 'failed_over'
  | 6
  | 'ahead'
  | 7
  | 'left'
  | 8

export type _swarm_v1_VolumeCopy_Cause = typeof _swarm_v1_VolumeCopy_Cause[keyof typeof _swarm_v1_VolumeCopy_Cause]

// Original file: proto/volume.proto

export const _swarm_v1_VolumeCopy_State = {
  stale: 'stale',
  split: 'split',
  copied: 'copied',
} as const;

export type _swarm_v1_VolumeCopy_StateInput =
  | 'stale'
  | 0
  | 'split'
  | 1
  | 'copied'
  | 2

export type _swarm_v1_VolumeCopy_State = typeof _swarm_v1_VolumeCopy_State[keyof typeof _swarm_v1_VolumeCopy_State]

export interface VolumeCopyInput {
  'node_id'?: (string);
  'state'?: (_swarm_v1_VolumeCopy_StateInput);
  'since'?: (string);
  'name'?: (string);
  'cause'?: (_swarm_v1_VolumeCopy_CauseInput);
  'mark'?: (string);
  'settled_at'?: (string);
  'former_id'?: (string);
  'undated'?: (boolean);
  'successor'?: (_swarm_v1_CopySuccessorInput | null);
}

export interface VolumeCopy {
  'node_id': (string);
  'state': (_swarm_v1_VolumeCopy_State);
  'since': (string);
  'name': (string);
  'cause': (_swarm_v1_VolumeCopy_Cause);
  'mark': (string);
  'settled_at': (string);
  'former_id': (string);
  'undated': (boolean);
  'successor': (_swarm_v1_CopySuccessor | null);
}
