// Original file: proto/backup.proto

import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from '../../swarm/v1/Volume.js';

export interface _swarm_v1_RestoreNodesResponse_RestoredVolumeInput {
  'volume'?: (_swarm_v1_VolumeInput | null);
  'node'?: (string);
  'loss'?: (string);
}

export interface _swarm_v1_RestoreNodesResponse_RestoredVolume {
  'volume': (_swarm_v1_Volume | null);
  'node': (string);
  'loss': (string);
}

export interface _swarm_v1_RestoreNodesResponse_WholeStackInput {
  'stack'?: (string);
  'set'?: (string);
  'reason'?: (string);
  'loss'?: (string);
}

export interface _swarm_v1_RestoreNodesResponse_WholeStack {
  'stack': (string);
  'set': (string);
  'reason': (string);
  'loss': (string);
}

export interface RestoreNodesResponseInput {
  'volumes'?: (_swarm_v1_RestoreNodesResponse_RestoredVolumeInput)[];
  'stacks'?: (_swarm_v1_RestoreNodesResponse_WholeStackInput)[];
  'skipped'?: (string)[];
  'writers'?: (string)[];
  'warnings'?: (string)[];
}

export interface RestoreNodesResponse {
  'volumes': (_swarm_v1_RestoreNodesResponse_RestoredVolume)[];
  'stacks': (_swarm_v1_RestoreNodesResponse_WholeStack)[];
  'skipped': (string)[];
  'writers': (string)[];
  'warnings': (string)[];
}
