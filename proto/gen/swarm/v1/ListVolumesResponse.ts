// Original file: proto/volume.proto

import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from '../../swarm/v1/Volume.js';

export interface ListVolumesResponseInput {
  'volumes'?: (_swarm_v1_VolumeInput)[];
}

export interface ListVolumesResponse {
  'volumes': (_swarm_v1_Volume)[];
}
