// Original file: proto/volume.proto

import type { BackupPolicyInput as _swarm_v1_BackupPolicyInput, BackupPolicy as _swarm_v1_BackupPolicy } from '../../swarm/v1/BackupPolicy.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_VolumePolicy_OnLoss = {
  inherit: 'inherit',
  wait: 'wait',
  restore: 'restore',
  empty: 'empty',
} as const;

export type _swarm_v1_VolumePolicy_OnLossInput =
  | 'inherit'
  | 0
  | 'wait'
  | 1
  | 'restore'
  | 2
  | 'empty'
  | 3

export type _swarm_v1_VolumePolicy_OnLoss = typeof _swarm_v1_VolumePolicy_OnLoss[keyof typeof _swarm_v1_VolumePolicy_OnLoss]

export interface VolumePolicyInput {
  'source'?: (string);
  'on_loss'?: (_swarm_v1_VolumePolicy_OnLossInput);
  'backup'?: (_swarm_v1_BackupPolicyInput | null);
  'shared_by_tasks'?: (boolean);
  'standby'?: (boolean);
  'restore_after'?: (number | string | Long);
  'restore_max_age'?: (number | string | Long);
  'separate_copies'?: (boolean);
}

export interface VolumePolicy {
  'source': (string);
  'on_loss': (_swarm_v1_VolumePolicy_OnLoss);
  'backup': (_swarm_v1_BackupPolicy | null);
  'shared_by_tasks': (boolean);
  'standby': (boolean);
  'restore_after': (number);
  'restore_max_age': (number);
  'separate_copies': (boolean);
}
