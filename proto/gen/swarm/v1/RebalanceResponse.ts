// Original file: proto/requests.proto

import type { TaskMoveInput as _swarm_v1_TaskMoveInput, TaskMove as _swarm_v1_TaskMove } from '../../swarm/v1/TaskMove.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';

export interface RebalanceResponseInput {
  'moves'?: (_swarm_v1_TaskMoveInput)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
}

export interface RebalanceResponse {
  'moves': (_swarm_v1_TaskMove)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
}
