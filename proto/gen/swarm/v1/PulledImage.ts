// Original file: proto/image.proto

import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from '../../swarm/v1/Platform.js';

export interface PulledImageInput {
  'name'?: (string);
  'platforms'?: (_swarm_v1_PlatformInput)[];
  'configs'?: (string)[];
}

export interface PulledImage {
  'name': (string);
  'platforms': (_swarm_v1_Platform)[];
  'configs': (string)[];
}
