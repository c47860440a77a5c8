// Original file: proto/dns.proto

import type { DnsAddressInput as _swarm_v1_DnsAddressInput, DnsAddress as _swarm_v1_DnsAddress } from '../../swarm/v1/DnsAddress.js';
import type { DnsNameInput as _swarm_v1_DnsNameInput, DnsName as _swarm_v1_DnsName } from '../../swarm/v1/DnsName.js';

export interface DnsZoneStatusInput {
  'addresses'?: (_swarm_v1_DnsAddressInput)[];
  'names'?: (_swarm_v1_DnsNameInput)[];
  'failure'?: (string);
  'failing_since'?: (string);
  'is_denied'?: (boolean);
}

export interface DnsZoneStatus {
  'addresses': (_swarm_v1_DnsAddress)[];
  'names': (_swarm_v1_DnsName)[];
  'failure': (string);
  'failing_since': (string);
  'is_denied': (boolean);
}
