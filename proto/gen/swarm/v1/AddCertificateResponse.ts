// Original file: proto/access.proto

import type { GrantInput as _swarm_v1_GrantInput, Grant as _swarm_v1_Grant } from '../../swarm/v1/Grant.js';

export interface AddCertificateResponseInput {
  'grant'?: (_swarm_v1_GrantInput | null);
  'certificate'?: (Buffer | Uint8Array | string);
  'root'?: (Buffer | Uint8Array | string);
}

export interface AddCertificateResponse {
  'grant': (_swarm_v1_Grant | null);
  'certificate': (Buffer);
  'root': (Buffer);
}
