// Original file: proto/compose.proto

import type { ComposeContainerInput as _swarm_v1_ComposeContainerInput, ComposeContainer as _swarm_v1_ComposeContainer } from '../../swarm/v1/ComposeContainer.js';
import type { ComposeVolumeInput as _swarm_v1_ComposeVolumeInput, ComposeVolume as _swarm_v1_ComposeVolume } from '../../swarm/v1/ComposeVolume.js';

export interface ComposeProjectInput {
  'name'?: (string);
  'node'?: (string);
  'folder'?: (string);
  'containers'?: (_swarm_v1_ComposeContainerInput)[];
  'volumes'?: (_swarm_v1_ComposeVolumeInput)[];
}

export interface ComposeProject {
  'name': (string);
  'node': (string);
  'folder': (string);
  'containers': (_swarm_v1_ComposeContainer)[];
  'volumes': (_swarm_v1_ComposeVolume)[];
}
