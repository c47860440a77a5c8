// Original file: proto/stack-backup.proto

import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';

export interface ListBackupSetsResponseInput {
  'sets'?: (_swarm_v1_BackupSetInput)[];
  'warnings'?: (string)[];
}

export interface ListBackupSetsResponse {
  'sets': (_swarm_v1_BackupSet)[];
  'warnings': (string)[];
}
