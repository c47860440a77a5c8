import type { DnsName } from '../../proto/gen/swarm/v1/DnsName.js';
import { shellQuote } from '../../lib/shell-quote.js';

/**
 * Explains why visitors of a DNS name may not reach the nodes, and what to do. Returns "" if they reach the nodes, or
 * soon will. The swarm maintains such names at the user's DNS provider. `detail` says more about the `state`:
 * - `foreign`: the name has DNS records that the swarm did not create.
 * - `forbidden`: only a user with a restricted role has asked for the name.
 * - `kept`: the swarm maintains its records.
 */
export function adviseOnDnsName({ name, state, detail }: DnsName): string {
  const takeCommand = `"swarm dns take ${shellQuote(name)}"`;
  if (state === 'foreign') return `${name} has ${detail}, which stay. To replace them, use ${takeCommand}`;
  if (state === 'forbidden') return `${name} gets no records, since ${detail}. An administrator can use ${takeCommand}`;
  if (state === 'kept') return detail && `${name} has its records, but ${detail}`;
  return state === 'failed' ? `The records of ${name} cannot be written: ${detail}` : '';
}
