// Original file: proto/anonymous-volume.proto

import type { AnonymousVolumeInput as _swarm_v1_AnonymousVolumeInput, AnonymousVolume as _swarm_v1_AnonymousVolume } from '../../swarm/v1/AnonymousVolume.js';

export interface ListAnonymousVolumesResponseInput {
  'volumes'?: (_swarm_v1_AnonymousVolumeInput)[];
}

export interface ListAnonymousVolumesResponse {
  'volumes': (_swarm_v1_AnonymousVolume)[];
}
