// Original file: proto/stack-backup.proto

import type { StackBackupInput as _swarm_v1_StackBackupInput, StackBackup as _swarm_v1_StackBackup } from '../../swarm/v1/StackBackup.js';

export interface ListStackBackupsResponseInput {
  'stacks'?: (_swarm_v1_StackBackupInput)[];
}

export interface ListStackBackupsResponse {
  'stacks': (_swarm_v1_StackBackup)[];
}
