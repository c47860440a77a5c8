// Original file: proto/access.proto

import type { AddGrantRequestInput as _swarm_v1_AddGrantRequestInput, AddGrantRequest as _swarm_v1_AddGrantRequest } from '../../swarm/v1/AddGrantRequest.js';

export interface AddCertificateRequestInput {
  'grant'?: (_swarm_v1_AddGrantRequestInput | null);
  'csr'?: (Buffer | Uint8Array | string);
}

export interface AddCertificateRequest {
  'grant': (_swarm_v1_AddGrantRequest | null);
  'csr': (Buffer);
}
