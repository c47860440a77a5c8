// Original file: proto/requests.proto

import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';

export interface PlanRebootResponseInput {
  'warnings'?: (string)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
}

export interface PlanRebootResponse {
  'warnings': (string)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
}
