// Original file: proto/route.proto

import type { DisruptionInput as _swarm_v1_DisruptionInput, Disruption as _swarm_v1_Disruption } from '../../swarm/v1/Disruption.js';

export interface CountDisruptionsResponseInput {
  'disruptions'?: (_swarm_v1_DisruptionInput)[];
  'proxies'?: (number);
}

export interface CountDisruptionsResponse {
  'disruptions': (_swarm_v1_Disruption)[];
  'proxies': (number);
}
