// Original file: proto/volume.proto

import type { BackupPolicyInput as _swarm_v1_BackupPolicyInput, BackupPolicy as _swarm_v1_BackupPolicy } from '../../swarm/v1/BackupPolicy.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from '../../swarm/v1/BackupStatus.js';
import type { VolumeOperationInput as _swarm_v1_VolumeOperationInput, VolumeOperation as _swarm_v1_VolumeOperation } from '../../swarm/v1/VolumeOperation.js';

export interface SecondaryBackupsInput {
  'policy'?: (_swarm_v1_BackupPolicyInput | null);
  'stacks'?: (string)[];
  'status'?: (_swarm_v1_BackupStatusInput | null);
  'history'?: (_swarm_v1_VolumeOperationInput)[];
}

export interface SecondaryBackups {
  'policy': (_swarm_v1_BackupPolicy | null);
  'stacks': (string)[];
  'status': (_swarm_v1_BackupStatus | null);
  'history': (_swarm_v1_VolumeOperation)[];
}
