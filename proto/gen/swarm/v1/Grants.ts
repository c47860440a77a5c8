// Original file: proto/access.proto

import type { GrantInput as _swarm_v1_GrantInput, Grant as _swarm_v1_Grant } from '../../swarm/v1/Grant.js';

export interface GrantsInput {
  'grants'?: (_swarm_v1_GrantInput)[];
}

export interface Grants {
  'grants': (_swarm_v1_Grant)[];
}
