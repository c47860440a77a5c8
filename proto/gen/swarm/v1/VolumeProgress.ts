// Original file: proto/volume.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/volume.proto

export const _swarm_v1_VolumeProgress_Phase = {
  working: 'working',
  searching: 'searching',
  staged: 'staged',
  adopting: 'adopting',
} as const;

export type _swarm_v1_VolumeProgress_PhaseInput =
  | 'working'
  | 0
  | 'searching'
  | 1
  | 'staged'
  | 2
  | 'adopting'
  | 3

export type _swarm_v1_VolumeProgress_Phase = typeof _swarm_v1_VolumeProgress_Phase[keyof typeof _swarm_v1_VolumeProgress_Phase]

export interface VolumeProgressInput {
  'step'?: (string);
  'bytes'?: (number | string | Long);
  'total_bytes'?: (number | string | Long);
  'expected_pause'?: (number | string | Long);
  'phase'?: (_swarm_v1_VolumeProgress_PhaseInput);
}

export interface VolumeProgress {
  'step': (string);
  'bytes': (number);
  'total_bytes': (number);
  'expected_pause': (number);
  'phase': (_swarm_v1_VolumeProgress_Phase);
}
