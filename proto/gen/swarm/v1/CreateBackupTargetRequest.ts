// Original file: proto/backup.proto

import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from '../../swarm/v1/BackupTargetSpec.js';

export interface CreateBackupTargetRequestInput {
  'spec'?: (_swarm_v1_BackupTargetSpecInput | null);
  'node'?: (string);
  'recovery_key'?: (string);
}

export interface CreateBackupTargetRequest {
  'spec': (_swarm_v1_BackupTargetSpec | null);
  'node': (string);
  'recovery_key': (string);
}
