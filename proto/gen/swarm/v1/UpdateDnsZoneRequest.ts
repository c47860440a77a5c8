// Original file: proto/dns.proto

import type { DnsZoneSpecInput as _swarm_v1_DnsZoneSpecInput, DnsZoneSpec as _swarm_v1_DnsZoneSpec } from '../../swarm/v1/DnsZoneSpec.js';
import type { Long } from '@grpc/proto-loader';

export interface UpdateDnsZoneRequestInput {
  'ref'?: (string);
  'version'?: (number | string | Long);
  'spec'?: (_swarm_v1_DnsZoneSpecInput | null);
}

export interface UpdateDnsZoneRequest {
  'ref': (string);
  'version': (number);
  'spec': (_swarm_v1_DnsZoneSpec | null);
}
