// Original file: proto/volume.proto

import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from '../../swarm/v1/BackupRetention.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_BackupPolicy_Method = {
  unset: 'unset',
  stop: 'stop',
  dump: 'dump',
  live: 'live',
  postgres: 'postgres',
  freeze: 'freeze',
} as const;

export type _swarm_v1_BackupPolicy_MethodInput =
  | 'unset'
  | 0
  | 'stop'
  | 1
  | 'dump'
  | 2
  | 'live'
  | 3
  | 'postgres'
  | 4
  | 'freeze'
  | 5

export type _swarm_v1_BackupPolicy_Method = typeof _swarm_v1_BackupPolicy_Method[keyof typeof _swarm_v1_BackupPolicy_Method]

export interface BackupPolicyInput {
  'target'?: (string);
  'schedule'?: (string);
  'keep'?: (_swarm_v1_BackupRetentionInput | null);
  'method'?: (_swarm_v1_BackupPolicy_MethodInput);
  'service'?: (string);
  'dump'?: (string)[];
  'load'?: (string)[];
  'ready'?: (string)[];
  'before'?: (string)[];
  'after'?: (string)[];
  'max_pause'?: (number | string | Long);
  'timeout'?: (number | string | Long);
  'max_log_size'?: (number | string | Long);
  'test_schedule'?: (string);
  'test_query'?: (string);
  'same_dump'?: (boolean);
  'load_offline'?: (boolean);
  'max_freeze'?: (number | string | Long);
}

export interface BackupPolicy {
  'target': (string);
  'schedule': (string);
  'keep': (_swarm_v1_BackupRetention | null);
  'method': (_swarm_v1_BackupPolicy_Method);
  'service': (string);
  'dump': (string)[];
  'load': (string)[];
  'ready': (string)[];
  'before': (string)[];
  'after': (string)[];
  'max_pause': (number);
  'timeout': (number);
  'max_log_size': (number);
  'test_schedule': (string);
  'test_query': (string);
  'same_dump': (boolean);
  'load_offline': (boolean);
  'max_freeze': (number);
}
