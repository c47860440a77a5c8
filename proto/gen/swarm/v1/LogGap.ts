// Original file: proto/logs.proto


// Original file: proto/logs.proto

export const _swarm_v1_LogGap_Cause = {
  evicted: 'evicted',
  rotated: 'rotated',
  disk_full: 'disk_full',
  purged: 'purged',
  lost: 'lost',
} as const;

export type _swarm_v1_LogGap_CauseInput =
  | 'evicted'
  | 0
  | 'rotated'
  | 1
  | 'disk_full'
  | 2
  | 'purged'
  | 3
  | 'lost'
  | 4

export type _swarm_v1_LogGap_Cause = typeof _swarm_v1_LogGap_Cause[keyof typeof _swarm_v1_LogGap_Cause]

export interface LogGapInput {
  'node_id'?: (string);
  'service_name'?: (string);
  'since'?: (string);
  'until'?: (string);
  'cause'?: (_swarm_v1_LogGap_CauseInput);
}

export interface LogGap {
  'node_id': (string);
  'service_name': (string);
  'since': (string);
  'until': (string);
  'cause': (_swarm_v1_LogGap_Cause);
}
