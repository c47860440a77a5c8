// Original file: proto/stack-backup.proto

import type { _swarm_v1_VolumeOperation_StateInput, _swarm_v1_VolumeOperation_State } from '../../swarm/v1/VolumeOperation.js';
import type { VolumeProgressInput as _swarm_v1_VolumeProgressInput, VolumeProgress as _swarm_v1_VolumeProgress } from '../../swarm/v1/VolumeProgress.js';
import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';
import type { SetVolumeInput as _swarm_v1_SetVolumeInput, SetVolume as _swarm_v1_SetVolume } from '../../swarm/v1/SetVolume.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { VariableSetInput as _swarm_v1_VariableSetInput, VariableSet as _swarm_v1_VariableSet } from '../../swarm/v1/VariableSet.js';
import type { AppUpgradeRehearsalInput as _swarm_v1_AppUpgradeRehearsalInput, AppUpgradeRehearsal as _swarm_v1_AppUpgradeRehearsal } from '../../swarm/v1/AppUpgradeRehearsal.js';
import type { DataSelectionInput as _swarm_v1_DataSelectionInput, DataSelection as _swarm_v1_DataSelection } from '../../swarm/v1/DataSelection.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/stack-backup.proto

export const _swarm_v1_StackOperation_Kind = {
  backup: 'backup',
  restore: 'restore',
  test: 'test',
} as const;

export type _swarm_v1_StackOperation_KindInput =
  | 'backup'
  | 0
  | 'restore'
  | 1
  | 'test'
  | 2

export type _swarm_v1_StackOperation_Kind = typeof _swarm_v1_StackOperation_Kind[keyof typeof _swarm_v1_StackOperation_Kind]

// Original file: proto/stack-backup.proto

export const _swarm_v1_StackOperation_Phase = {
  preparing: 'preparing',
  copying: 'copying',
  storing: 'storing',
  replacing: 'replacing',
  starting: 'starting',
  removing: 'removing',
} as const;

export type _swarm_v1_StackOperation_PhaseInput =
  | 'preparing'
  | 0
  | 'copying'
  | 1
  | 'storing'
  | 2
  | 'replacing'
  | 3
  | 'starting'
  | 4
  | 'removing'
  | 5

export type _swarm_v1_StackOperation_Phase = typeof _swarm_v1_StackOperation_Phase[keyof typeof _swarm_v1_StackOperation_Phase]

export interface StackOperationInput {
  'id'?: (string);
  'kind'?: (_swarm_v1_StackOperation_KindInput);
  'state'?: (_swarm_v1_VolumeOperation_StateInput);
  'phase'?: (_swarm_v1_StackOperation_PhaseInput);
  'requested_at'?: (string);
  'ended_at'?: (string);
  'automatic'?: (boolean);
  'author'?: (string);
  'message'?: (string);
  'progress'?: (_swarm_v1_VolumeProgressInput | null);
  'paused'?: (number | string | Long);
  'accept'?: (boolean);
  'suspect'?: (boolean);
  'set'?: (_swarm_v1_BackupSetInput | null);
  'allow_egress'?: (boolean);
  'warnings'?: (string)[];
  'volumes'?: (_swarm_v1_SetVolumeInput)[];
  'services'?: (_swarm_v1_ServiceInput)[];
  'kept_sets'?: (string)[];
  'cancelled'?: (boolean);
  'drop_constraints'?: (boolean);
  'variables'?: (_swarm_v1_VariableSetInput | null);
  'precedes_upgrade'?: (boolean);
  'rehearsal'?: (_swarm_v1_AppUpgradeRehearsalInput | null);
  'data_only'?: (_swarm_v1_DataSelectionInput | null);
}

export interface StackOperation {
  'id': (string);
  'kind': (_swarm_v1_StackOperation_Kind);
  'state': (_swarm_v1_VolumeOperation_State);
  'phase': (_swarm_v1_StackOperation_Phase);
  'requested_at': (string);
  'ended_at': (string);
  'automatic': (boolean);
  'author': (string);
  'message': (string);
  'progress': (_swarm_v1_VolumeProgress | null);
  'paused': (number);
  'accept': (boolean);
  'suspect': (boolean);
  'set': (_swarm_v1_BackupSet | null);
  'allow_egress': (boolean);
  'warnings': (string)[];
  'volumes': (_swarm_v1_SetVolume)[];
  'services': (_swarm_v1_Service)[];
  'kept_sets': (string)[];
  'cancelled': (boolean);
  'drop_constraints': (boolean);
  'variables': (_swarm_v1_VariableSet | null);
  'precedes_upgrade': (boolean);
  'rehearsal': (_swarm_v1_AppUpgradeRehearsal | null);
  'data_only': (_swarm_v1_DataSelection | null);
}
