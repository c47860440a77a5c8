// Original file: proto/volume.proto

import type { VolumeOnNodeInput as _swarm_v1_VolumeOnNodeInput, VolumeOnNode as _swarm_v1_VolumeOnNode } from '../../swarm/v1/VolumeOnNode.js';

export interface RemoveVolumeCopyRequestInput {
  'copy'?: (_swarm_v1_VolumeOnNodeInput | null);
  'force'?: (boolean);
}

export interface RemoveVolumeCopyRequest {
  'copy': (_swarm_v1_VolumeOnNode | null);
  'force': (boolean);
}
