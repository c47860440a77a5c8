// Original file: proto/dns.proto

import type { DnsZoneInput as _swarm_v1_DnsZoneInput, DnsZone as _swarm_v1_DnsZone } from '../../swarm/v1/DnsZone.js';
import type { DnsNodeReportInput as _swarm_v1_DnsNodeReportInput, DnsNodeReport as _swarm_v1_DnsNodeReport } from '../../swarm/v1/DnsNodeReport.js';

export interface ListDnsZonesResponseInput {
  'zones'?: (_swarm_v1_DnsZoneInput)[];
  'nodes'?: (_swarm_v1_DnsNodeReportInput)[];
}

export interface ListDnsZonesResponse {
  'zones': (_swarm_v1_DnsZone)[];
  'nodes': (_swarm_v1_DnsNodeReport)[];
}
