/** Creates complete objects of dns.proto, as objects.ts does for the others. */
import { codec } from './messages.js';
import type { DnsZoneInput } from './gen/swarm/v1/DnsZone.js';
import type { DnsZone } from './types.js';

export const makeDnsZone = (input: DnsZoneInput): DnsZone =>
  codec<DnsZoneInput, DnsZone>('DnsZone').canonical({
    version: {},
    status: {},
    ...input,
    spec: { ...input.spec, access: { ...input.spec?.access } },
  });
