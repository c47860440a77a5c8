// Original file: proto/release.proto

import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { Long } from '@grpc/proto-loader';

export interface DeployedServiceInput {
  'spec'?: (_swarm_v1_ServiceSpecInput | null);
  'version'?: (number | string | Long);
  'keeps_replicas'?: (boolean);
  'forces'?: (boolean);
  'run_skipped'?: (boolean);
}

export interface DeployedService {
  'spec': (_swarm_v1_ServiceSpec | null);
  'version': (number);
  'keeps_replicas': (boolean);
  'forces': (boolean);
  'run_skipped': (boolean);
}
