// Original file: proto/requests.proto

import type { DrainedTaskInput as _swarm_v1_DrainedTaskInput, DrainedTask as _swarm_v1_DrainedTask } from '../../swarm/v1/DrainedTask.js';

export interface DrainPreviewInput {
  'tasks'?: (_swarm_v1_DrainedTaskInput)[];
}

export interface DrainPreview {
  'tasks': (_swarm_v1_DrainedTask)[];
}
