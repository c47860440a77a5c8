// Original file: proto/follow.proto


// Original file: proto/follow.proto

export const _swarm_v1_FollowPause_Cause = {
  request: 'request',
  rollback: 'rollback',
  restore: 'restore',
  stop: 'stop',
  edit: 'edit',
  removal: 'removal',
  recovery: 'recovery',
} as const;

export type _swarm_v1_FollowPause_CauseInput =
  | 'request'
  | 0
  | 'rollback'
  | 1
  | 'restore'
  | 2
  | 'stop'
  | 3
  | 'edit'
  | 4
  | 'removal'
  | 5
  | 'recovery'
  | 6

export type _swarm_v1_FollowPause_Cause = typeof _swarm_v1_FollowPause_Cause[keyof typeof _swarm_v1_FollowPause_Cause]

export interface FollowPauseInput {
  'cause'?: (_swarm_v1_FollowPause_CauseInput);
  'author'?: (string);
  'at'?: (string);
  'stopped_services'?: (string)[];
}

export interface FollowPause {
  'cause': (_swarm_v1_FollowPause_Cause);
  'author': (string);
  'at': (string);
  'stopped_services': (string)[];
}
