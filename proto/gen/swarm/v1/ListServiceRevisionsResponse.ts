// Original file: proto/release.proto

import type { ServiceRevisionInput as _swarm_v1_ServiceRevisionInput, ServiceRevision as _swarm_v1_ServiceRevision } from '../../swarm/v1/ServiceRevision.js';

export interface ListServiceRevisionsResponseInput {
  'revisions'?: (_swarm_v1_ServiceRevisionInput)[];
}

export interface ListServiceRevisionsResponse {
  'revisions': (_swarm_v1_ServiceRevision)[];
}
