// Original file: proto/run.proto

import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from '../../swarm/v1/Task.js';

export interface PrepareRunResponseInput {
  'task'?: (_swarm_v1_TaskInput | null);
  'read_only'?: (string)[];
  'writers'?: (string)[];
  'is_earlier_version'?: (boolean);
}

export interface PrepareRunResponse {
  'task': (_swarm_v1_Task | null);
  'read_only': (string)[];
  'writers': (string)[];
  'is_earlier_version': (boolean);
}
