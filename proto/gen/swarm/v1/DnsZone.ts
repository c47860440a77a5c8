// Original file: proto/dns.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { DnsZoneSpecInput as _swarm_v1_DnsZoneSpecInput, DnsZoneSpec as _swarm_v1_DnsZoneSpec } from '../../swarm/v1/DnsZoneSpec.js';
import type { DnsZoneStatusInput as _swarm_v1_DnsZoneStatusInput, DnsZoneStatus as _swarm_v1_DnsZoneStatus } from '../../swarm/v1/DnsZoneStatus.js';
import type { DnsTakeoverInput as _swarm_v1_DnsTakeoverInput, DnsTakeover as _swarm_v1_DnsTakeover } from '../../swarm/v1/DnsTakeover.js';

export interface DnsZoneInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_DnsZoneSpecInput | null);
  'status'?: (_swarm_v1_DnsZoneStatusInput | null);
  'takeovers'?: (_swarm_v1_DnsTakeoverInput)[];
  'spec_version'?: (_swarm_v1_VersionInput | null);
}

export interface DnsZone {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_DnsZoneSpec | null);
  'status': (_swarm_v1_DnsZoneStatus | null);
  'takeovers': (_swarm_v1_DnsTakeover)[];
  'spec_version': (_swarm_v1_Version | null);
}
