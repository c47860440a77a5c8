// Original file: proto/access.proto

import type { StackFollowInput as _swarm_v1_StackFollowInput, StackFollow as _swarm_v1_StackFollow } from '../../swarm/v1/StackFollow.js';

export interface ShareWithStackResponseInput {
  'items'?: (string)[];
  'retried'?: (_swarm_v1_StackFollowInput | null);
}

export interface ShareWithStackResponse {
  'items': (string)[];
  'retried': (_swarm_v1_StackFollow | null);
}
