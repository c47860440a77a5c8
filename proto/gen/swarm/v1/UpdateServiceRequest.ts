// Original file: proto/requests.proto

import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/requests.proto

export const _swarm_v1_UpdateServiceRequest_RegistryAuthFrom = {
  spec: 'spec',
  previous_spec: 'previous_spec',
} as const;

export type _swarm_v1_UpdateServiceRequest_RegistryAuthFromInput =
  | 'spec'
  | 0
  | 'previous_spec'
  | 1

export type _swarm_v1_UpdateServiceRequest_RegistryAuthFrom = typeof _swarm_v1_UpdateServiceRequest_RegistryAuthFrom[keyof typeof _swarm_v1_UpdateServiceRequest_RegistryAuthFrom]

export interface UpdateServiceRequestInput {
  'ref'?: (string);
  'version'?: (number | string | Long);
  'spec'?: (_swarm_v1_ServiceSpecInput | null);
  'rollback'?: (boolean);
  'registry_auth_from'?: (_swarm_v1_UpdateServiceRequest_RegistryAuthFromInput);
  'note_reapplied'?: (boolean);
  'to_revision'?: (number | string | Long);
  'ignore_quorum'?: (boolean);
  'skip_backup'?: (boolean);
  'accepted'?: (_swarm_v1_StringListInput | null);
  '_to_revision'?: "to_revision";
  '_accepted'?: "accepted";
  '_ignore_quorum'?: "ignore_quorum";
  '_skip_backup'?: "skip_backup";
}

export interface UpdateServiceRequest {
  'ref': (string);
  'version': (number);
  'spec': (_swarm_v1_ServiceSpec | null);
  'rollback': (boolean);
  'registry_auth_from': (_swarm_v1_UpdateServiceRequest_RegistryAuthFrom);
  'note_reapplied': (boolean);
  'to_revision'?: (number);
  'ignore_quorum'?: (boolean);
  'skip_backup'?: (boolean);
  'accepted'?: (_swarm_v1_StringList | null);
}
