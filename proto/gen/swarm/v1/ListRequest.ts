// Original file: proto/requests.proto

import type { FilterValuesInput as _swarm_v1_FilterValuesInput, FilterValues as _swarm_v1_FilterValues } from '../../swarm/v1/FilterValues.js';

export interface ListRequestInput {
  'filters'?: ({[key: string]: _swarm_v1_FilterValuesInput});
  'with_data'?: (boolean);
  '_with_data'?: "with_data";
}

export interface ListRequest {
  'filters': ({[key: string]: _swarm_v1_FilterValues});
  'with_data'?: (boolean);
}
