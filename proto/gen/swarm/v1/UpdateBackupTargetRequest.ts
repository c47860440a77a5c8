// Original file: proto/backup.proto

import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from '../../swarm/v1/BackupTargetSpec.js';
import type { Long } from '@grpc/proto-loader';

export interface UpdateBackupTargetRequestInput {
  'ref'?: (string);
  'version'?: (number | string | Long);
  'spec'?: (_swarm_v1_BackupTargetSpecInput | null);
  'node'?: (string);
  'recovery_key'?: (string);
}

export interface UpdateBackupTargetRequest {
  'ref': (string);
  'version': (number);
  'spec': (_swarm_v1_BackupTargetSpec | null);
  'node': (string);
  'recovery_key': (string);
}
