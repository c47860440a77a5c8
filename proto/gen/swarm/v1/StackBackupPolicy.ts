// Original file: proto/volume.proto

import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from '../../swarm/v1/BackupRetention.js';
import type { _swarm_v1_BackupPolicy_MethodInput, _swarm_v1_BackupPolicy_Method } from '../../swarm/v1/BackupPolicy.js';
import type { Long } from '@grpc/proto-loader';

export interface StackBackupPolicyInput {
  'target'?: (string);
  'schedule'?: (string);
  'keep'?: (_swarm_v1_BackupRetentionInput | null);
  'max_pause'?: (number | string | Long);
  'timeout'?: (number | string | Long);
  'test_schedule'?: (string);
  'excluded'?: (string)[];
  'method'?: (_swarm_v1_BackupPolicy_MethodInput);
  'max_freeze'?: (number | string | Long);
}

export interface StackBackupPolicy {
  'target': (string);
  'schedule': (string);
  'keep': (_swarm_v1_BackupRetention | null);
  'max_pause': (number);
  'timeout': (number);
  'test_schedule': (string);
  'excluded': (string)[];
  'method': (_swarm_v1_BackupPolicy_Method);
  'max_freeze': (number);
}
