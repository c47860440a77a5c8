// Original file: proto/fileset.proto


// Original file: proto/fileset.proto

export const _swarm_v1_MergeConflict_Cause = {
  written: 'written',
  deleted: 'deleted',
  data: 'data',
  irreversible: 'irreversible',
} as const;

export type _swarm_v1_MergeConflict_CauseInput =
  | 'written'
  | 0
  | 'deleted'
  | 1
  | 'data'
  | 2
  | 'irreversible'
  | 3

export type _swarm_v1_MergeConflict_Cause = typeof _swarm_v1_MergeConflict_Cause[keyof typeof _swarm_v1_MergeConflict_Cause]

export interface MergeConflictInput {
  'path'?: (string);
  'cause'?: (_swarm_v1_MergeConflict_CauseInput);
}

export interface MergeConflict {
  'path': (string);
  'cause': (_swarm_v1_MergeConflict_Cause);
}
