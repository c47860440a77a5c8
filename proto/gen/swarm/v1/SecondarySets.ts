// Original file: proto/stack-backup.proto

import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from '../../swarm/v1/BackupStatus.js';
import type { StackOperationInput as _swarm_v1_StackOperationInput, StackOperation as _swarm_v1_StackOperation } from '../../swarm/v1/StackOperation.js';
import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';

export interface SecondarySetsInput {
  'status'?: (_swarm_v1_BackupStatusInput | null);
  'history'?: (_swarm_v1_StackOperationInput)[];
  'partial_set'?: (_swarm_v1_BackupSetInput | null);
  'unsaved_since'?: (string);
}

export interface SecondarySets {
  'status': (_swarm_v1_BackupStatus | null);
  'history': (_swarm_v1_StackOperation)[];
  'partial_set': (_swarm_v1_BackupSet | null);
  'unsaved_since': (string);
}
