// Original file: proto/usage.proto

import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from '../../swarm/v1/UsagePlace.js';

export interface ListUsageBlocksResponseInput {
  'places'?: (_swarm_v1_UsagePlaceInput)[];
}

export interface ListUsageBlocksResponse {
  'places': (_swarm_v1_UsagePlace)[];
}
