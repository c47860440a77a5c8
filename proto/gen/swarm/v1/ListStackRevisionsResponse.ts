// Original file: proto/release.proto

import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from '../../swarm/v1/StackRevision.js';
import type { ObjectNameInput as _swarm_v1_ObjectNameInput, ObjectName as _swarm_v1_ObjectName } from '../../swarm/v1/ObjectName.js';

export interface ListStackRevisionsResponseInput {
  'revisions'?: (_swarm_v1_StackRevisionInput)[];
  'recoverable'?: (_swarm_v1_ObjectNameInput)[];
}

export interface ListStackRevisionsResponse {
  'revisions': (_swarm_v1_StackRevision)[];
  'recoverable': (_swarm_v1_ObjectName)[];
}
