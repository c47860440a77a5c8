// Original file: proto/access.proto

import type { GrantInput as _swarm_v1_GrantInput, Grant as _swarm_v1_Grant } from '../../swarm/v1/Grant.js';

export interface AddGrantResponseInput {
  'grant'?: (_swarm_v1_GrantInput | null);
  'token'?: (string);
}

export interface AddGrantResponse {
  'grant': (_swarm_v1_Grant | null);
  'token': (string);
}
