// Original file: proto/usage.proto

import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from '../../swarm/v1/UsagePlace.js';
import type { Long } from '@grpc/proto-loader';

export interface StoredUsageBlockInput {
  'place'?: (_swarm_v1_UsagePlaceInput | null);
  'pages'?: (number);
  'bytes'?: (number | string | Long);
}

export interface StoredUsageBlock {
  'place': (_swarm_v1_UsagePlace | null);
  'pages': (number);
  'bytes': (number);
}
