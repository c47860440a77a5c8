// Original file: proto/release.proto

import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from '../../swarm/v1/StackRevision.js';

export interface DeployStackResponseInput {
  'revision'?: (_swarm_v1_StackRevisionInput | null);
}

export interface DeployStackResponse {
  'revision': (_swarm_v1_StackRevision | null);
}
