// Original file: proto/volume.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { VolumeCopyInput as _swarm_v1_VolumeCopyInput, VolumeCopy as _swarm_v1_VolumeCopy } from '../../swarm/v1/VolumeCopy.js';
import type { VolumePolicyInput as _swarm_v1_VolumePolicyInput, VolumePolicy as _swarm_v1_VolumePolicy } from '../../swarm/v1/VolumePolicy.js';
import type { VolumeHoldInput as _swarm_v1_VolumeHoldInput, VolumeHold as _swarm_v1_VolumeHold } from '../../swarm/v1/VolumeHold.js';
import type { VolumeOperationInput as _swarm_v1_VolumeOperationInput, VolumeOperation as _swarm_v1_VolumeOperation } from '../../swarm/v1/VolumeOperation.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from '../../swarm/v1/BackupStatus.js';
import type { StandbyStatusInput as _swarm_v1_StandbyStatusInput, StandbyStatus as _swarm_v1_StandbyStatus } from '../../swarm/v1/StandbyStatus.js';
import type { VolumeReplacementInput as _swarm_v1_VolumeReplacementInput, VolumeReplacement as _swarm_v1_VolumeReplacement } from '../../swarm/v1/VolumeReplacement.js';
import type { AnonymousOwnerInput as _swarm_v1_AnonymousOwnerInput, AnonymousOwner as _swarm_v1_AnonymousOwner } from '../../swarm/v1/AnonymousOwner.js';
import type { FolderRecordInput as _swarm_v1_FolderRecordInput, FolderRecord as _swarm_v1_FolderRecord } from '../../swarm/v1/FolderRecord.js';
import type { UpgradePauseInput as _swarm_v1_UpgradePauseInput, UpgradePause as _swarm_v1_UpgradePause } from '../../swarm/v1/UpgradePause.js';
import type { SecondaryBackupsInput as _swarm_v1_SecondaryBackupsInput, SecondaryBackups as _swarm_v1_SecondaryBackups } from '../../swarm/v1/SecondaryBackups.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_Volume_Missing = {
  present: 'present',
  gone: 'gone',
  replaced: 'replaced',
} as const;

export type _swarm_v1_Volume_MissingInput =
  | 'present'
  | 0
  | 'gone'
  | 1
  | 'replaced'
  | 2

export type _swarm_v1_Volume_Missing = typeof _swarm_v1_Volume_Missing[keyof typeof _swarm_v1_Volume_Missing]

// Original file: proto/volume.proto

export const _swarm_v1_Volume_Survey = {
  done: 'done',
  due: 'due',
  after_recovery: 'after_recovery',
} as const;

export type _swarm_v1_Volume_SurveyInput =
  | 'done'
  | 0
  | 'due'
  | 1
  | 'after_recovery'
  | 2

export type _swarm_v1_Volume_Survey = typeof _swarm_v1_Volume_Survey[keyof typeof _swarm_v1_Volume_Survey]

export interface VolumeInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'name'?: (string);
  'services'?: (string)[];
  'node_id'?: (string);
  'generation'?: (number | string | Long);
  'has_data'?: (boolean);
  'has_driver'?: (boolean);
  'in_use'?: (boolean);
  'survey'?: (_swarm_v1_Volume_SurveyInput);
  'copies'?: (_swarm_v1_VolumeCopyInput)[];
  'policy'?: (_swarm_v1_VolumePolicyInput | null);
  'hold'?: (_swarm_v1_VolumeHoldInput | null);
  'operation'?: (_swarm_v1_VolumeOperationInput | null);
  'history'?: (_swarm_v1_VolumeOperationInput)[];
  'backup_status'?: (_swarm_v1_BackupStatusInput | null);
  'mark'?: (string);
  'missing'?: (_swarm_v1_Volume_MissingInput);
  'awaited_nodes'?: (string)[];
  'spread_services'?: (string)[];
  'bypassed'?: (boolean);
  'purposes'?: (string)[];
  'stacks'?: (string)[];
  'standby'?: (_swarm_v1_StandbyStatusInput | null);
  'replacement'?: (_swarm_v1_VolumeReplacementInput | null);
  'creator'?: (string);
  'anonymous'?: (_swarm_v1_AnonymousOwnerInput | null);
  'host_folder'?: (_swarm_v1_FolderRecordInput | null);
  'upgrade_pause'?: (_swarm_v1_UpgradePauseInput | null);
  'secondary'?: (_swarm_v1_SecondaryBackupsInput | null);
}

export interface Volume {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'name': (string);
  'services': (string)[];
  'node_id': (string);
  'generation': (number);
  'has_data': (boolean);
  'has_driver': (boolean);
  'in_use': (boolean);
  'survey': (_swarm_v1_Volume_Survey);
  'copies': (_swarm_v1_VolumeCopy)[];
  'policy': (_swarm_v1_VolumePolicy | null);
  'hold': (_swarm_v1_VolumeHold | null);
  'operation': (_swarm_v1_VolumeOperation | null);
  'history': (_swarm_v1_VolumeOperation)[];
  'backup_status': (_swarm_v1_BackupStatus | null);
  'mark': (string);
  'missing': (_swarm_v1_Volume_Missing);
  'awaited_nodes': (string)[];
  'spread_services': (string)[];
  'bypassed': (boolean);
  'purposes': (string)[];
  'stacks': (string)[];
  'standby': (_swarm_v1_StandbyStatus | null);
  'replacement': (_swarm_v1_VolumeReplacement | null);
  'creator': (string);
  'anonymous': (_swarm_v1_AnonymousOwner | null);
  'host_folder': (_swarm_v1_FolderRecord | null);
  'upgrade_pause': (_swarm_v1_UpgradePause | null);
  'secondary': (_swarm_v1_SecondaryBackups | null);
}
