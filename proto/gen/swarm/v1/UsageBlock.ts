// Original file: proto/usage.proto

import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from '../../swarm/v1/UsagePlace.js';

export interface UsageBlockInput {
  'place'?: (_swarm_v1_UsagePlaceInput | null);
  'keys'?: (string);
  'stacks'?: (string);
  'points'?: (Buffer | Uint8Array | string);
}

export interface UsageBlock {
  'place': (_swarm_v1_UsagePlace | null);
  'keys': (string);
  'stacks': (string);
  'points': (Buffer);
}
