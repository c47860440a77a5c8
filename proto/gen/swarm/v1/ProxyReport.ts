// Original file: proto/route.proto

import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from '../../swarm/v1/ProxyStatus.js';

export interface ProxyReportInput {
  'node_id'?: (string);
  'node_name'?: (string);
  'addr'?: (string);
  'status'?: (_swarm_v1_ProxyStatusInput | null);
  'absence'?: (string);
}

export interface ProxyReport {
  'node_id': (string);
  'node_name': (string);
  'addr': (string);
  'status': (_swarm_v1_ProxyStatus | null);
  'absence': (string);
}
