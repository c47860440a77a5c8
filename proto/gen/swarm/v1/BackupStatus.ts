// Original file: proto/volume.proto

import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from '../../swarm/v1/BackupChoice.js';
import type { SuspectBackupInput as _swarm_v1_SuspectBackupInput, SuspectBackup as _swarm_v1_SuspectBackup } from '../../swarm/v1/SuspectBackup.js';
import type { ArchiveStatusInput as _swarm_v1_ArchiveStatusInput, ArchiveStatus as _swarm_v1_ArchiveStatus } from '../../swarm/v1/ArchiveStatus.js';
import type { WriteGapInput as _swarm_v1_WriteGapInput, WriteGap as _swarm_v1_WriteGap } from '../../swarm/v1/WriteGap.js';
import type { AutomaticRestoreInput as _swarm_v1_AutomaticRestoreInput, AutomaticRestore as _swarm_v1_AutomaticRestore } from '../../swarm/v1/AutomaticRestore.js';
import type { BackupSkipInput as _swarm_v1_BackupSkipInput, BackupSkip as _swarm_v1_BackupSkip } from '../../swarm/v1/BackupSkip.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_BackupStatus_TargetDisk = {
  remote: 'remote',
  same_disk: 'same_disk',
  other_disk: 'other_disk',
} as const;

export type _swarm_v1_BackupStatus_TargetDiskInput =
  | 'remote'
  | 0
  | 'same_disk'
  | 1
  | 'other_disk'
  | 2

export type _swarm_v1_BackupStatus_TargetDisk = typeof _swarm_v1_BackupStatus_TargetDisk[keyof typeof _swarm_v1_BackupStatus_TargetDisk]

export interface BackupStatusInput {
  'last_turn'?: (string);
  'last_good_at'?: (string);
  'last_snapshot'?: (string);
  'last_bytes'?: (number | string | Long);
  'failure'?: (string);
  'checked_at'?: (string);
  'damage'?: (string);
  'tested_at'?: (string);
  'repository'?: (string);
  'restored'?: (_swarm_v1_BackupChoiceInput | null);
  'restore_failure'?: (string);
  'suspect'?: (_swarm_v1_SuspectBackupInput | null);
  'empty_accepted'?: (boolean);
  'archive'?: (_swarm_v1_ArchiveStatusInput | null);
  'test_turn'?: (string);
  'untested_since'?: (string);
  'test_failure'?: (string);
  'is_too_old'?: (boolean);
  'upload_since'?: (string);
  'upload_bytes'?: (number | string | Long);
  'unpruned_bytes'?: (number | string | Long);
  'content_id'?: (string);
  'given_up'?: (string);
  'last_freeze'?: (number | string | Long);
  'has_other_data'?: (boolean);
  'is_backup_due'?: (boolean);
  'write_gap'?: (_swarm_v1_WriteGapInput | null);
  'lost_at'?: (string);
  'automatic_restore'?: (_swarm_v1_AutomaticRestoreInput | null);
  'holder_ids'?: (string)[];
  'skip'?: (_swarm_v1_BackupSkipInput | null);
  'unsaved_at'?: (string);
  'has_base_backups'?: (boolean);
  'target_disk'?: (_swarm_v1_BackupStatus_TargetDiskInput);
}

export interface BackupStatus {
  'last_turn': (string);
  'last_good_at': (string);
  'last_snapshot': (string);
  'last_bytes': (number);
  'failure': (string);
  'checked_at': (string);
  'damage': (string);
  'tested_at': (string);
  'repository': (string);
  'restored': (_swarm_v1_BackupChoice | null);
  'restore_failure': (string);
  'suspect': (_swarm_v1_SuspectBackup | null);
  'empty_accepted': (boolean);
  'archive': (_swarm_v1_ArchiveStatus | null);
  'test_turn': (string);
  'untested_since': (string);
  'test_failure': (string);
  'is_too_old': (boolean);
  'upload_since': (string);
  'upload_bytes': (number);
  'unpruned_bytes': (number);
  'content_id': (string);
  'given_up': (string);
  'last_freeze': (number);
  'has_other_data': (boolean);
  'is_backup_due': (boolean);
  'write_gap': (_swarm_v1_WriteGap | null);
  'lost_at': (string);
  'automatic_restore': (_swarm_v1_AutomaticRestore | null);
  'holder_ids': (string)[];
  'skip': (_swarm_v1_BackupSkip | null);
  'unsaved_at': (string);
  'has_base_backups': (boolean);
  'target_disk': (_swarm_v1_BackupStatus_TargetDisk);
}
