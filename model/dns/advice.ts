import type { DnsName } from '../../proto/gen/swarm/v1/DnsName.js';
import { shellQuote } from '../../lib/shell-quote.js';

/** Returns a sentence on why visitors of the name may not reach the nodes, and what to do. "": they do, or soon will. */
export function nameAdvice({ name, state, detail }: DnsName): string {
  const take = `"swarm dns take ${shellQuote(name)}"`;
  if (state === 'foreign') return `${name} has ${detail}, which stay. To replace them, use ${take}`;
  if (state === 'forbidden') return `${name} gets no records, since ${detail}. An administrator can use ${take}`;
  if (state === 'kept') return detail && `${name} has its records, but ${detail}`;
  return state === 'failed' ? `The records of ${name} cannot be written: ${detail}` : '';
}
