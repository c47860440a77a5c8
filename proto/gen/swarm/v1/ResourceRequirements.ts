// Original file: proto/resources.proto

import type { ResourcesInput as _swarm_v1_ResourcesInput, Resources as _swarm_v1_Resources } from '../../swarm/v1/Resources.js';
import type { Long } from '@grpc/proto-loader';

export interface ResourceRequirementsInput {
  'limits'?: (_swarm_v1_ResourcesInput | null);
  'reservations'?: (_swarm_v1_ResourcesInput | null);
  'swap_bytes'?: (number | string | Long);
  'memory_swappiness'?: (number | string | Long);
  '_swap_bytes'?: "swap_bytes";
  '_memory_swappiness'?: "memory_swappiness";
}

export interface ResourceRequirements {
  'limits': (_swarm_v1_Resources | null);
  'reservations': (_swarm_v1_Resources | null);
  'swap_bytes'?: (number);
  'memory_swappiness'?: (number);
}
