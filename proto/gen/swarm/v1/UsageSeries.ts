// Original file: proto/usage.proto

import type { UsageLineInput as _swarm_v1_UsageLineInput, UsageLine as _swarm_v1_UsageLine } from '../../swarm/v1/UsageLine.js';

export interface UsageSeriesInput {
  'kind'?: (string);
  'name'?: (string);
  'stack'?: (string);
  'lines'?: (_swarm_v1_UsageLineInput)[];
}

export interface UsageSeries {
  'kind': (string);
  'name': (string);
  'stack': (string);
  'lines': (_swarm_v1_UsageLine)[];
}
