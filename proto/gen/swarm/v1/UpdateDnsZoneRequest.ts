// Original file: proto/dns.proto

import type { DnsZoneSpecInput as _swarm_v1_DnsZoneSpecInput, DnsZoneSpec as _swarm_v1_DnsZoneSpec } from '../../swarm/v1/DnsZoneSpec.js';

export interface UpdateDnsZoneRequestInput {
  'spec'?: (_swarm_v1_DnsZoneSpecInput | null);
}

export interface UpdateDnsZoneRequest {
  'spec': (_swarm_v1_DnsZoneSpec | null);
}
