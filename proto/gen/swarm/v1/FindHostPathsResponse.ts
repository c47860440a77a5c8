// Original file: proto/host-path.proto

import type { FoundHostPathInput as _swarm_v1_FoundHostPathInput, FoundHostPath as _swarm_v1_FoundHostPath } from '../../swarm/v1/FoundHostPath.js';

export interface FindHostPathsResponseInput {
  'paths'?: (_swarm_v1_FoundHostPathInput)[];
  'unanswered_node_ids'?: (string)[];
}

export interface FindHostPathsResponse {
  'paths': (_swarm_v1_FoundHostPath)[];
  'unanswered_node_ids': (string)[];
}
