// Original file: proto/release.proto

import type { RevisionNumbersInput as _swarm_v1_RevisionNumbersInput, RevisionNumbers as _swarm_v1_RevisionNumbers } from '../../swarm/v1/RevisionNumbers.js';

export interface NeededPayloadInput {
  'id'?: (string);
  'revisions'?: (_swarm_v1_RevisionNumbersInput)[];
}

export interface NeededPayload {
  'id': (string);
  'revisions': (_swarm_v1_RevisionNumbers)[];
}
