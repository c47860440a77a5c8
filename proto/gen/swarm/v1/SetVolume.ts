// Original file: proto/stack-backup.proto

import type { VolumePolicyInput as _swarm_v1_VolumePolicyInput, VolumePolicy as _swarm_v1_VolumePolicy } from '../../swarm/v1/VolumePolicy.js';
import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from '../../swarm/v1/BackupChoice.js';
import type { AnonymousOwnerInput as _swarm_v1_AnonymousOwnerInput, AnonymousOwner as _swarm_v1_AnonymousOwner } from '../../swarm/v1/AnonymousOwner.js';
import type { FolderRecordInput as _swarm_v1_FolderRecordInput, FolderRecord as _swarm_v1_FolderRecord } from '../../swarm/v1/FolderRecord.js';
import type { Long } from '@grpc/proto-loader';

export interface SetVolumeInput {
  'id'?: (string);
  'name'?: (string);
  'services'?: (string)[];
  'policy'?: (_swarm_v1_VolumePolicyInput | null);
  'node'?: (string);
  'backup'?: (_swarm_v1_BackupChoiceInput | null);
  'bytes'?: (number | string | Long);
  'anonymous'?: (_swarm_v1_AnonymousOwnerInput | null);
  'host_folder'?: (_swarm_v1_FolderRecordInput | null);
}

export interface SetVolume {
  'id': (string);
  'name': (string);
  'services': (string)[];
  'policy': (_swarm_v1_VolumePolicy | null);
  'node': (string);
  'backup': (_swarm_v1_BackupChoice | null);
  'bytes': (number);
  'anonymous': (_swarm_v1_AnonymousOwner | null);
  'host_folder': (_swarm_v1_FolderRecord | null);
}
