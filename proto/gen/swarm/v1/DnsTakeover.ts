// Original file: proto/dns.proto

import type { DnsRecordInput as _swarm_v1_DnsRecordInput, DnsRecord as _swarm_v1_DnsRecord } from '../../swarm/v1/DnsRecord.js';

export interface DnsTakeoverInput {
  'name'?: (string);
  'records'?: (_swarm_v1_DnsRecordInput)[];
}

export interface DnsTakeover {
  'name': (string);
  'records': (_swarm_v1_DnsRecord)[];
}
