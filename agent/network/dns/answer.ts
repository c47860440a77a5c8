/**
 * Decides how the node's DNS server responds to a query: with the cluster's own records, or by forwarding it. Pure,
 * except for the random order of several addresses.
 */
import { isIPv6 } from 'node:net';
import type { Random } from '../../../lib/random.js';
import { type Query, type Rcode, rcodes, replyOf, type ResourceRecord } from './message.js';
import { type Asker, addressAskedBy, type NameTable } from './names.js';

export interface Asked {
  /** The address of the container that sent the query. */
  source: string;
  /** Our address that received the query. */
  gateway: string;
  overTcp: boolean;
}

export type Decision = { reply: Buffer } | { forwardFor: Asker };

export function decide(
  query: Query,
  { table, asked, random }: { table: NameTable; asked: Asked; random: Random },
): Decision {
  const reply = (rcode: Rcode, records: readonly ResourceRecord[] = []): Decision => ({
    reply: replyOf(query, rcode, records, { overTcp: asked.overTcp }),
  });
  const asker = table.asker(asked.source, asked.gateway);
  if (!asker) return reply(rcodes.REFUSED);
  const known = recordsOf(query.name, asker, table);
  if (known) {
    // As with Docker, the name of a service without serving tasks does not exist. The name is ours, so the query is not
    // forwarded.
    if (known.length === 0) return reply(rcodes.NXDOMAIN);
    return reply(rcodes.NOERROR, shuffled(wanted(query, known), random));
  }
  return { forwardFor: asker };
}

export const hasWayOut = ({ networks }: Asker): boolean => networks.some(({ internal }) => !internal);

export const wanted = (query: Query, records: readonly ResourceRecord[]): ResourceRecord[] =>
  records.filter(({ type }) => query.type === type || query.type === 'ANY');

export const addressRecord = (data: string): ResourceRecord => ({ type: isIPv6(data) ? 'AAAA' : 'A', data });

/** Returns all records of a name, or undefined if the name is not ours. */
function recordsOf(name: string, asker: Asker, table: NameTable): ResourceRecord[] | undefined {
  const address = addressAskedBy(name);
  if (address !== undefined)
    return table.namesOfAddress(asker.networks, address)?.map((data) => ({ type: 'PTR' as const, data }));
  return (table.ownAddresses(asker, name) ?? table.addressesOf(asker, name))?.map(addressRecord);
}

/** Fisher-Yates shuffle, because many clients use only the first address. */
function shuffled<T>(items: readonly T[], random: Random): T[] {
  const mixed = [...items];
  for (let i = mixed.length - 1; i > 0; i--) {
    const j = random.int(i + 1);
    [mixed[i], mixed[j]] = [mixed[j] as T, mixed[i] as T];
  }
  return mixed;
}
