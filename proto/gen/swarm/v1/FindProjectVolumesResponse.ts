// Original file: proto/fileset.proto

import type { ProjectVolumeInput as _swarm_v1_ProjectVolumeInput, ProjectVolume as _swarm_v1_ProjectVolume } from '../../swarm/v1/ProjectVolume.js';

export interface FindProjectVolumesResponseInput {
  'volumes'?: (_swarm_v1_ProjectVolumeInput)[];
}

export interface FindProjectVolumesResponse {
  'volumes': (_swarm_v1_ProjectVolume)[];
}
