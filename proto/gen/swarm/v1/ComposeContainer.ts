// Original file: proto/compose.proto

import type { ComposeMountInput as _swarm_v1_ComposeMountInput, ComposeMount as _swarm_v1_ComposeMount } from '../../swarm/v1/ComposeMount.js';

export interface ComposeContainerInput {
  'service'?: (string);
  'is_running'?: (boolean);
  'mounts'?: (_swarm_v1_ComposeMountInput)[];
  'ports'?: (string)[];
}

export interface ComposeContainer {
  'service': (string);
  'is_running': (boolean);
  'mounts': (_swarm_v1_ComposeMount)[];
  'ports': (string)[];
}
