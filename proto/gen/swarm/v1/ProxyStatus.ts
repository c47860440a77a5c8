// Original file: proto/route.proto

import type { ProxyObstacleInput as _swarm_v1_ProxyObstacleInput, ProxyObstacle as _swarm_v1_ProxyObstacle } from '../../swarm/v1/ProxyObstacle.js';

// Original file: proto/route.proto

export const _swarm_v1_ProxyStatus_State = {
  starting: 'starting',
  serving: 'serving',
  failed: 'failed',
} as const;

export type _swarm_v1_ProxyStatus_StateInput =
  | 'starting'
  | 0
  | 'serving'
  | 1
  | 'failed'
  | 2

export type _swarm_v1_ProxyStatus_State = typeof _swarm_v1_ProxyStatus_State[keyof typeof _swarm_v1_ProxyStatus_State]

export interface ProxyStatusInput {
  'state'?: (_swarm_v1_ProxyStatus_StateInput);
  'problem'?: (string);
  'image'?: (string);
  'obstacle'?: (_swarm_v1_ProxyObstacleInput | null);
  'version'?: (string);
}

export interface ProxyStatus {
  'state': (_swarm_v1_ProxyStatus_State);
  'problem': (string);
  'image': (string);
  'obstacle': (_swarm_v1_ProxyObstacle | null);
  'version': (string);
}
