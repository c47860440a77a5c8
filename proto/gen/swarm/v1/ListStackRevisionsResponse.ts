// Original file: proto/release.proto

import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from '../../swarm/v1/StackRevision.js';

export interface ListStackRevisionsResponseInput {
  'revisions'?: (_swarm_v1_StackRevisionInput)[];
}

export interface ListStackRevisionsResponse {
  'revisions': (_swarm_v1_StackRevision)[];
}
