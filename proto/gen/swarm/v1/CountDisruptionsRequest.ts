// Original file: proto/route.proto

import type { DisruptionScopeInput as _swarm_v1_DisruptionScopeInput, DisruptionScope as _swarm_v1_DisruptionScope } from '../../swarm/v1/DisruptionScope.js';

export interface CountDisruptionsRequestInput {
  'service_ids'?: (string)[];
  'scope'?: (_swarm_v1_DisruptionScopeInput | null);
}

export interface CountDisruptionsRequest {
  'service_ids': (string)[];
  'scope': (_swarm_v1_DisruptionScope | null);
}
