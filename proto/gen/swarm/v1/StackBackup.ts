// Original file: proto/stack-backup.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from '../../swarm/v1/BackupStatus.js';
import type { StackOperationInput as _swarm_v1_StackOperationInput, StackOperation as _swarm_v1_StackOperation } from '../../swarm/v1/StackOperation.js';
import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';
import type { AppUpgradeSetInput as _swarm_v1_AppUpgradeSetInput, AppUpgradeSet as _swarm_v1_AppUpgradeSet } from '../../swarm/v1/AppUpgradeSet.js';
import type { SetPinInput as _swarm_v1_SetPinInput, SetPin as _swarm_v1_SetPin } from '../../swarm/v1/SetPin.js';
import type { SecondarySetsInput as _swarm_v1_SecondarySetsInput, SecondarySets as _swarm_v1_SecondarySets } from '../../swarm/v1/SecondarySets.js';

export interface StackBackupInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'status'?: (_swarm_v1_BackupStatusInput | null);
  'operation'?: (_swarm_v1_StackOperationInput | null);
  'history'?: (_swarm_v1_StackOperationInput)[];
  'ancestors'?: (string)[];
  'fork_times'?: ({[key: string]: string});
  'partial_set'?: (_swarm_v1_BackupSetInput | null);
  'upgrade_sets'?: (_swarm_v1_AppUpgradeSetInput)[];
  'reverted_images'?: ({[key: string]: string});
  'pins'?: (_swarm_v1_SetPinInput)[];
  'unsaved_since'?: (string);
  'secondary'?: (_swarm_v1_SecondarySetsInput | null);
}

export interface StackBackup {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'status': (_swarm_v1_BackupStatus | null);
  'operation': (_swarm_v1_StackOperation | null);
  'history': (_swarm_v1_StackOperation)[];
  'ancestors': (string)[];
  'fork_times': ({[key: string]: string});
  'partial_set': (_swarm_v1_BackupSet | null);
  'upgrade_sets': (_swarm_v1_AppUpgradeSet)[];
  'reverted_images': ({[key: string]: string});
  'pins': (_swarm_v1_SetPin)[];
  'unsaved_since': (string);
  'secondary': (_swarm_v1_SecondarySets | null);
}
