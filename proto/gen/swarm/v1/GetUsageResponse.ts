// Original file: proto/usage.proto

import type { UsageSeriesInput as _swarm_v1_UsageSeriesInput, UsageSeries as _swarm_v1_UsageSeries } from '../../swarm/v1/UsageSeries.js';

export interface GetUsageResponseInput {
  'start'?: (string);
  'step_seconds'?: (number);
  'points'?: (number);
  'series'?: (_swarm_v1_UsageSeriesInput)[];
}

export interface GetUsageResponse {
  'start': (string);
  'step_seconds': (number);
  'points': (number);
  'series': (_swarm_v1_UsageSeries)[];
}
