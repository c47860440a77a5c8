// Original file: proto/network-check.proto

import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from '../../swarm/v1/NetworkPath.js';

export interface TestPathsResponseInput {
  'paths'?: (_swarm_v1_NetworkPathInput)[];
  'untested'?: (string);
}

export interface TestPathsResponse {
  'paths': (_swarm_v1_NetworkPath)[];
  'untested': (string);
}
