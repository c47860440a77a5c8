// Original file: proto/stack-backup.proto


// Original file: proto/stack-backup.proto

export const _swarm_v1_SetPin_Cause = {
  request: 'request',
  upgrade: 'upgrade',
  removal: 'removal',
} as const;

export type _swarm_v1_SetPin_CauseInput =
  | 'request'
  | 0
  | 'upgrade'
  | 1
  | 'removal'
  | 2

export type _swarm_v1_SetPin_Cause = typeof _swarm_v1_SetPin_Cause[keyof typeof _swarm_v1_SetPin_Cause]

export interface SetPinInput {
  'set'?: (string);
  'cause'?: (_swarm_v1_SetPin_CauseInput);
  'since'?: (string);
}

export interface SetPin {
  'set': (string);
  'cause': (_swarm_v1_SetPin_Cause);
  'since': (string);
}
