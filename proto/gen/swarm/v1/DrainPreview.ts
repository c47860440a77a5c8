// Original file: proto/requests.proto

import type { DrainedTaskInput as _swarm_v1_DrainedTaskInput, DrainedTask as _swarm_v1_DrainedTask } from '../../swarm/v1/DrainedTask.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';

export interface DrainPreviewInput {
  'tasks'?: (_swarm_v1_DrainedTaskInput)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
}

export interface DrainPreview {
  'tasks': (_swarm_v1_DrainedTask)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
}
