// Original file: proto/volume.proto

import type { StandbyCloneInput as _swarm_v1_StandbyCloneInput, StandbyClone as _swarm_v1_StandbyClone } from '../../swarm/v1/StandbyClone.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_StandbyStatus_Phase = {
  async: 'async',
  joining: 'joining',
  in_sync: 'in_sync',
  stopping: 'stopping',
  promoting: 'promoting',
  leaving: 'leaving',
  in_doubt: 'in_doubt',
  reclaiming: 'reclaiming',
} as const;

export type _swarm_v1_StandbyStatus_PhaseInput =
  | 'async'
  | 0
  | 'joining'
  | 1
  | 'in_sync'
  | 2
  | 'stopping'
  | 3
  | 'promoting'
  | 4
  | 'leaving'
  | 5
  | 'in_doubt'
  | 6
  | 'reclaiming'
  | 7

export type _swarm_v1_StandbyStatus_Phase = typeof _swarm_v1_StandbyStatus_Phase[keyof typeof _swarm_v1_StandbyStatus_Phase]

// Original file: proto/volume.proto

export const _swarm_v1_StandbyStatus_Trouble = {
  none: 'none',
  impossible: 'impossible',
  failing: 'failing',
  cannot_take_over: 'cannot_take_over',
  error: 'error',
} as const;

export type _swarm_v1_StandbyStatus_TroubleInput =
  | 'none'
  | 0
  | 'impossible'
  | 1
  | 'failing'
  | 2
  | 'cannot_take_over'
  | 3
  | 'error'
  | 4

export type _swarm_v1_StandbyStatus_Trouble = typeof _swarm_v1_StandbyStatus_Trouble[keyof typeof _swarm_v1_StandbyStatus_Trouble]

export interface StandbyStatusInput {
  'generation'?: (number | string | Long);
  'epoch'?: (number | string | Long);
  'id'?: (string);
  'node_id'?: (string);
  'phase'?: (_swarm_v1_StandbyStatus_PhaseInput);
  'clone'?: (string);
  'token'?: (string);
  'barrier'?: (string);
  'found_epoch'?: (number | string | Long);
  'service'?: (string);
  'left'?: ({[key: string]: string});
  'waits_for'?: (string);
  'lag_bytes'?: (number | string | Long);
  'failovers'?: (number | string | Long);
  'switchovers'?: (number | string | Long);
  'last_clone'?: (_swarm_v1_StandbyCloneInput | null);
  'history'?: (string);
  'failed_nodes'?: ({[key: string]: string});
  'trouble'?: (_swarm_v1_StandbyStatus_TroubleInput);
  'trouble_since'?: (string);
  'logical_slots'?: (string)[];
  'followed_task'?: (string);
  'unproven'?: (string)[];
}

export interface StandbyStatus {
  'generation': (number);
  'epoch': (number);
  'id': (string);
  'node_id': (string);
  'phase': (_swarm_v1_StandbyStatus_Phase);
  'clone': (string);
  'token': (string);
  'barrier': (string);
  'found_epoch': (number);
  'service': (string);
  'left': ({[key: string]: string});
  'waits_for': (string);
  'lag_bytes': (number);
  'failovers': (number);
  'switchovers': (number);
  'last_clone': (_swarm_v1_StandbyClone | null);
  'history': (string);
  'failed_nodes': ({[key: string]: string});
  'trouble': (_swarm_v1_StandbyStatus_Trouble);
  'trouble_since': (string);
  'logical_slots': (string)[];
  'followed_task': (string);
  'unproven': (string)[];
}
