// Original file: proto/sample.proto

import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from '../../swarm/v1/Use.js';

export interface TaskSampleInput {
  'task_id'?: (string);
  'use'?: (_swarm_v1_UseInput | null);
}

export interface TaskSample {
  'task_id': (string);
  'use': (_swarm_v1_Use | null);
}
