// Original file: proto/volume.proto

import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from '../../swarm/v1/BackupRetention.js';
import type { Long } from '@grpc/proto-loader';

export interface StackBackupPolicyInput {
  'target'?: (string);
  'schedule'?: (string);
  'keep'?: (_swarm_v1_BackupRetentionInput | null);
  'max_pause'?: (number | string | Long);
  'timeout'?: (number | string | Long);
  'test_schedule'?: (string);
  'excluded'?: (string)[];
}

export interface StackBackupPolicy {
  'target': (string);
  'schedule': (string);
  'keep': (_swarm_v1_BackupRetention | null);
  'max_pause': (number);
  'timeout': (number);
  'test_schedule': (string);
  'excluded': (string)[];
}
