// Original file: proto/health.proto

import type { WayBackInput as _swarm_v1_WayBackInput, WayBack as _swarm_v1_WayBack } from '../../swarm/v1/WayBack.js';

export interface NodeRestoreOfferInput {
  'node_ids'?: (string)[];
  'stacks'?: (_swarm_v1_WayBackInput)[];
}

export interface NodeRestoreOffer {
  'node_ids': (string)[];
  'stacks': (_swarm_v1_WayBack)[];
}
