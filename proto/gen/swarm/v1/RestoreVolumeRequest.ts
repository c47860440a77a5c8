// Original file: proto/backup.proto

import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from '../../swarm/v1/BackupChoice.js';
import type { Long } from '@grpc/proto-loader';

export interface RestoreVolumeRequestInput {
  'ref'?: (string);
  'node'?: (string);
  'backup'?: (_swarm_v1_BackupChoiceInput | null);
  'test'?: (boolean);
  'replace'?: (boolean);
  'before_revision'?: (number | string | Long);
  'alone'?: (boolean);
}

export interface RestoreVolumeRequest {
  'ref': (string);
  'node': (string);
  'backup': (_swarm_v1_BackupChoice | null);
  'test': (boolean);
  'replace': (boolean);
  'before_revision': (number);
  'alone': (boolean);
}
