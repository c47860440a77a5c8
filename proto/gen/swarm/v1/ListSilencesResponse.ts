// Original file: proto/health.proto

import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from '../../swarm/v1/Silence.js';

export interface ListSilencesResponseInput {
  'silences'?: (_swarm_v1_SilenceInput)[];
}

export interface ListSilencesResponse {
  'silences': (_swarm_v1_Silence)[];
}
