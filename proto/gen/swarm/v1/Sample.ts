// Original file: proto/sample.proto

import type { HostSampleInput as _swarm_v1_HostSampleInput, HostSample as _swarm_v1_HostSample } from '../../swarm/v1/HostSample.js';
import type { TaskSampleInput as _swarm_v1_TaskSampleInput, TaskSample as _swarm_v1_TaskSample } from '../../swarm/v1/TaskSample.js';
import type { RequestSampleInput as _swarm_v1_RequestSampleInput, RequestSample as _swarm_v1_RequestSample } from '../../swarm/v1/RequestSample.js';

export interface SampleInput {
  'age'?: (number);
  'host'?: (_swarm_v1_HostSampleInput | null);
  'tasks'?: (_swarm_v1_TaskSampleInput)[];
  'requests'?: (_swarm_v1_RequestSampleInput)[];
  'sent_at'?: (number | string);
  '_sent_at'?: "sent_at";
}

export interface Sample {
  'age': (number);
  'host': (_swarm_v1_HostSample | null);
  'tasks': (_swarm_v1_TaskSample)[];
  'requests': (_swarm_v1_RequestSample)[];
  'sent_at'?: (number);
}
