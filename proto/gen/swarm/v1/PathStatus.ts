// Original file: proto/network-check.proto

import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from '../../swarm/v1/NetworkPath.js';

export interface PathStatusInput {
  'broken'?: (_swarm_v1_NetworkPathInput)[];
  'reaches_nobody'?: (boolean);
}

export interface PathStatus {
  'broken': (_swarm_v1_NetworkPath)[];
  'reaches_nobody': (boolean);
}
