/** Builds a DnsZone (dns.proto) from partial input. `canonical` fills in the defaults of all missing fields. */
import { getCodec } from './messages.js';
import type { DnsZoneInput } from './gen/swarm/v1/DnsZone.js';
import type { DnsZone } from './types.js';

export const makeDnsZone = (input: DnsZoneInput): DnsZone =>
  getCodec<DnsZoneInput, DnsZone>('DnsZone').canonical({
    version: {},
    status: {},
    ...input,
    spec: { ...input.spec, access: { ...input.spec?.access } },
  });
