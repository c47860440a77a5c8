import type { DnsName } from '../../proto/gen/swarm/v1/DnsName.js';
import { shellQuote } from '../../lib/shell-quote.js';

/**
 * Explains why visitors of a DNS name may not reach the nodes, and what to do. Returns "" if they reach the nodes, or
 * soon will. The state `foreign` means that the name has records which the swarm did not create, `forbidden` that only
 * a user with a limited role has asked for the name, and `kept` that the swarm manages its records.
 */
export function adviseOnDnsName({ name, state, detail }: DnsName): string {
  const takeCommand = `"swarm dns take ${shellQuote(name)}"`;
  if (state === 'foreign') return `${name} has ${detail}, which stay. To replace them, use ${takeCommand}`;
  if (state === 'forbidden') return `${name} gets no records, since ${detail}. An administrator can use ${takeCommand}`;
  if (state === 'kept') return detail && `${name} has its records, but ${detail}`;
  return state === 'failed' ? `The records of ${name} cannot be written: ${detail}` : '';
}
