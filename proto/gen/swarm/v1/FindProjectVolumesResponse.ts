// Original file: proto/fileset.proto

import type { ProjectVolumeInput as _swarm_v1_ProjectVolumeInput, ProjectVolume as _swarm_v1_ProjectVolume } from '../../swarm/v1/ProjectVolume.js';
import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from '../../swarm/v1/FolderVersion.js';

export interface FindProjectVolumesResponseInput {
  'volumes'?: (_swarm_v1_ProjectVolumeInput)[];
  'wanted'?: (_swarm_v1_FolderVersionInput)[];
  'written_volumes'?: (string)[];
}

export interface FindProjectVolumesResponse {
  'volumes': (_swarm_v1_ProjectVolume)[];
  'wanted': (_swarm_v1_FolderVersion)[];
  'written_volumes': (string)[];
}
