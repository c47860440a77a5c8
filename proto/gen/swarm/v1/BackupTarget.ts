// Original file: proto/volume.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from '../../swarm/v1/BackupTargetSpec.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from '../../swarm/v1/BackupStatus.js';

// Original file: proto/volume.proto

export const _swarm_v1_BackupTarget_KnownTo = {
  unrecorded: 'unrecorded',
  managers: 'managers',
  workers: 'workers',
} as const;

export type _swarm_v1_BackupTarget_KnownToInput =
  | 'unrecorded'
  | 0
  | 'managers'
  | 1
  | 'workers'
  | 2

export type _swarm_v1_BackupTarget_KnownTo = typeof _swarm_v1_BackupTarget_KnownTo[keyof typeof _swarm_v1_BackupTarget_KnownTo]

export interface BackupTargetInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_BackupTargetSpecInput | null);
  'managers_status'?: (_swarm_v1_BackupStatusInput | null);
  'password_known_to'?: (_swarm_v1_BackupTarget_KnownToInput);
  'recovery_keys'?: (string)[];
}

export interface BackupTarget {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_BackupTargetSpec | null);
  'managers_status': (_swarm_v1_BackupStatus | null);
  'password_known_to': (_swarm_v1_BackupTarget_KnownTo);
  'recovery_keys': (string)[];
}
