// Original file: proto/release.proto

import type { NeededPayloadInput as _swarm_v1_NeededPayloadInput, NeededPayload as _swarm_v1_NeededPayload } from '../../swarm/v1/NeededPayload.js';

export interface RevisionNeedsInput {
  'payloads'?: (_swarm_v1_NeededPayloadInput)[];
  'images'?: (string)[];
}

export interface RevisionNeeds {
  'payloads': (_swarm_v1_NeededPayload)[];
  'images': (string)[];
}
