/** Builds the objects of dns.proto from partial input, with defaults for all missing fields (as in objects.ts). */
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
