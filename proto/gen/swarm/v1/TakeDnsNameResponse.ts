// Original file: proto/dns.proto

import type { DnsRecordInput as _swarm_v1_DnsRecordInput, DnsRecord as _swarm_v1_DnsRecord } from '../../swarm/v1/DnsRecord.js';

export interface TakeDnsNameResponseInput {
  'zone'?: (string);
  'remove'?: (_swarm_v1_DnsRecordInput)[];
  'add'?: (_swarm_v1_DnsRecordInput)[];
  'hidden'?: (_swarm_v1_DnsRecordInput)[];
  'plan'?: (string);
}

export interface TakeDnsNameResponse {
  'zone': (string);
  'remove': (_swarm_v1_DnsRecord)[];
  'add': (_swarm_v1_DnsRecord)[];
  'hidden': (_swarm_v1_DnsRecord)[];
  'plan': (string);
}
