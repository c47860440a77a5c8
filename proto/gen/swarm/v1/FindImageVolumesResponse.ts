// Original file: proto/anonymous-volume.proto

import type { ImageVolumesInput as _swarm_v1_ImageVolumesInput, ImageVolumes as _swarm_v1_ImageVolumes } from '../../swarm/v1/ImageVolumes.js';

export interface FindImageVolumesResponseInput {
  'images'?: (_swarm_v1_ImageVolumesInput)[];
}

export interface FindImageVolumesResponse {
  'images': (_swarm_v1_ImageVolumes)[];
}
