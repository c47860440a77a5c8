// Original file: proto/sample.proto

import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from '../../swarm/v1/Use.js';
import type { DiskFillInput as _swarm_v1_DiskFillInput, DiskFill as _swarm_v1_DiskFill } from '../../swarm/v1/DiskFill.js';

export interface HostSampleInput {
  'use'?: (_swarm_v1_UseInput | null);
  'load'?: (number | string);
  'memory_total'?: (number | string);
  'engine_disk'?: (_swarm_v1_DiskFillInput | null);
  'state_disk'?: (_swarm_v1_DiskFillInput | null);
  '_load'?: "load";
  '_memory_total'?: "memory_total";
}

export interface HostSample {
  'use': (_swarm_v1_Use | null);
  'load'?: (number);
  'memory_total'?: (number);
  'engine_disk': (_swarm_v1_DiskFill | null);
  'state_disk': (_swarm_v1_DiskFill | null);
}
