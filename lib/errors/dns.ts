import { defineError } from './row.js';

/**
 * Errors of `swarm dns`, which manages the records of DNS zones at a DNS provider. No message contains a credential.
 * `{work}` is the verb for the operation that failed.
 */
export const dnsErrors = {
  DNS_ZONE_EXISTS: defineError(
    'the swarm already has the zone {zone}. Change its credential or settings with "swarm dns update {zone}"',
    'ALREADY_EXISTS',
  ),
  DNS_PROVIDER_FAILED: defineError('cannot {work} the zone {zone}: {why}. Nothing was stored', 'FAILED_PRECONDITION'),
  DNS_NOT_TAKEN: defineError('cannot take over {name}: {why}', 'FAILED_PRECONDITION'),
};
