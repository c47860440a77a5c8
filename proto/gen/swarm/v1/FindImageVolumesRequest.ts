// Original file: proto/anonymous-volume.proto

import type { ImageLookupInput as _swarm_v1_ImageLookupInput, ImageLookup as _swarm_v1_ImageLookup } from '../../swarm/v1/ImageLookup.js';

export interface FindImageVolumesRequestInput {
  'images'?: (string)[];
  'lookups'?: (_swarm_v1_ImageLookupInput)[];
}

export interface FindImageVolumesRequest {
  'images': (string)[];
  'lookups': (_swarm_v1_ImageLookup)[];
}
