// Original file: proto/sample.proto

import type { AnonymousVolumeInput as _swarm_v1_AnonymousVolumeInput, AnonymousVolume as _swarm_v1_AnonymousVolume } from '../../swarm/v1/AnonymousVolume.js';

export interface WrittenVolumesInput {
  'volumes'?: (_swarm_v1_AnonymousVolumeInput)[];
}

export interface WrittenVolumes {
  'volumes': (_swarm_v1_AnonymousVolume)[];
}
