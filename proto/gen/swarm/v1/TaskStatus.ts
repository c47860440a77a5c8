// Original file: proto/objects.proto

import type { _swarm_v1_Task_StateInput, _swarm_v1_Task_State } from '../../swarm/v1/Task.js';
import type { ContainerStatusInput as _swarm_v1_ContainerStatusInput, ContainerStatus as _swarm_v1_ContainerStatus } from '../../swarm/v1/ContainerStatus.js';
import type { PortConfigInput as _swarm_v1_PortConfigInput, PortConfig as _swarm_v1_PortConfig } from '../../swarm/v1/PortConfig.js';
import type { AnonymousMountInput as _swarm_v1_AnonymousMountInput, AnonymousMount as _swarm_v1_AnonymousMount } from '../../swarm/v1/AnonymousMount.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/objects.proto

export const _swarm_v1_TaskStatus_Listener = {
  unknown: 'unknown',
  awaited: 'awaited',
  open: 'open',
  silent: 'silent',
} as const;

export type _swarm_v1_TaskStatus_ListenerInput =
  | 'unknown'
  | 0
  | 'awaited'
  | 1
  | 'open'
  | 2
  | 'silent'
  | 3

export type _swarm_v1_TaskStatus_Listener = typeof _swarm_v1_TaskStatus_Listener[keyof typeof _swarm_v1_TaskStatus_Listener]

export interface TaskStatusInput {
  'timestamp'?: (string);
  'state'?: (_swarm_v1_Task_StateInput);
  'message'?: (string);
  'err'?: (string);
  'container_status'?: (_swarm_v1_ContainerStatusInput | null);
  'port_status'?: (_swarm_v1_PortConfigInput)[];
  'withdrawn'?: (boolean);
  'unheard'?: (boolean);
  'final'?: (boolean);
  'warning'?: (string);
  'reason_code'?: (string);
  'awaited_services'?: (string)[];
  'not_ready'?: (boolean);
  'driver_volumes'?: (string)[];
  'start_overrun'?: (number | string | Long);
  'written_volumes'?: (string)[];
  'oom_kills'?: (number);
  'unconfirmed'?: (boolean);
  'head_start'?: (number | string | Long);
  'passed_quick_checks'?: (boolean);
  'awaits_port'?: (boolean);
  'listener'?: (_swarm_v1_TaskStatus_ListenerInput);
  'written_anonymous_volumes'?: (_swarm_v1_AnonymousMountInput)[];
}

export interface TaskStatus {
  'timestamp': (string);
  'state': (_swarm_v1_Task_State);
  'message': (string);
  'err': (string);
  'container_status': (_swarm_v1_ContainerStatus | null);
  'port_status': (_swarm_v1_PortConfig)[];
  'withdrawn': (boolean);
  'unheard': (boolean);
  'final': (boolean);
  'warning': (string);
  'reason_code': (string);
  'awaited_services': (string)[];
  'not_ready': (boolean);
  'driver_volumes': (string)[];
  'start_overrun': (number);
  'written_volumes': (string)[];
  'oom_kills': (number);
  'unconfirmed': (boolean);
  'head_start': (number);
  'passed_quick_checks': (boolean);
  'awaits_port': (boolean);
  'listener': (_swarm_v1_TaskStatus_Listener);
  'written_anonymous_volumes': (_swarm_v1_AnonymousMount)[];
}
