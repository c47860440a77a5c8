// Original file: proto/requests.proto

import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';

export interface CreateServiceRequestInput {
  'spec'?: (_swarm_v1_ServiceSpecInput | null);
  'docker_semantics'?: (boolean);
  'accepted'?: (_swarm_v1_StringListInput | null);
  '_accepted'?: "accepted";
  '_docker_semantics'?: "docker_semantics";
}

export interface CreateServiceRequest {
  'spec': (_swarm_v1_ServiceSpec | null);
  'docker_semantics'?: (boolean);
  'accepted'?: (_swarm_v1_StringList | null);
}
