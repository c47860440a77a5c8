// Original file: proto/volume.proto


// Original file: proto/volume.proto

export const _swarm_v1_BackupSkip_Cause = {
  no_room: 'no_room',
  not_frozen: 'not_frozen',
  old_node: 'old_node',
  no_image: 'no_image',
} as const;

export type _swarm_v1_BackupSkip_CauseInput =
  | 'no_room'
  | 0
  | 'not_frozen'
  | 1
  | 'old_node'
  | 2
  | 'no_image'
  | 3

export type _swarm_v1_BackupSkip_Cause = typeof _swarm_v1_BackupSkip_Cause[keyof typeof _swarm_v1_BackupSkip_Cause]

export interface BackupSkipInput {
  'cause'?: (_swarm_v1_BackupSkip_CauseInput);
  'message'?: (string);
  'since'?: (string);
  'retry_at'?: (string);
  'had_backup'?: (boolean);
}

export interface BackupSkip {
  'cause': (_swarm_v1_BackupSkip_Cause);
  'message': (string);
  'since': (string);
  'retry_at': (string);
  'had_backup': (boolean);
}
