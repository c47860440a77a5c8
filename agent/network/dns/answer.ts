/**
 * Decides how the node's DNS server responds to a container's query: with the cluster's own records (from the
 * `DnsNameTable`), or by forwarding the query. Pure, except for the random order of several addresses.
 */
import { isIPv6 } from 'node:net';
import type { Random } from '../../../lib/random.js';
import { type DnsQuery, type Rcode, rcodes, buildReply, type ResourceRecord } from './message.js';
import { type DnsClient, parseReverseName, type DnsNameTable } from './names.js';

export interface QuerySource {
  /** The address of the container that sent the query. */
  source: string;
  /** The address at which this node's DNS server received the query: the gateway of one of the container's networks. */
  gateway: string;
  overTcp: boolean;
}

/** Either the reply to send, or the container on whose behalf the query must be forwarded to an upstream DNS server. */
export type DnsDecision = { reply: Buffer } | { forwardFor: DnsClient };

export function resolveQuery(
  query: DnsQuery,
  { table, asked: querySource, random }: { table: DnsNameTable; asked: QuerySource; random: Random },
): DnsDecision {
  const reply = (rcode: Rcode, records: readonly ResourceRecord[] = []): DnsDecision => ({
    reply: buildReply(query, rcode, records, { overTcp: querySource.overTcp }),
  });
  const client = table.findClient(querySource.source, querySource.gateway);
  if (!client) return reply(rcodes.REFUSED);
  const localRecords = findRecords(query.name, client, table);
  if (localRecords) {
    // As with Docker, the DNS name of a service without healthy tasks does not exist. The name belongs to the cluster,
    // so the query is not forwarded.
    if (localRecords.length === 0) return reply(rcodes.NXDOMAIN);
    return reply(rcodes.NOERROR, shuffle(filterByQueryType(query, localRecords), random));
  }
  return { forwardFor: client };
}

/** Whether the container is in at least one network that is not internal. */
export const canReachOutside = ({ networks }: DnsClient): boolean => networks.some(({ internal }) => !internal);

export const filterByQueryType = (query: DnsQuery, records: readonly ResourceRecord[]): ResourceRecord[] =>
  records.filter(({ type }) => query.type === type || query.type === 'ANY');

export const toAddressRecord = (data: string): ResourceRecord => ({ type: isIPv6(data) ? 'AAAA' : 'A', data });

/**
 * Returns all records of a DNS name, or undefined if the name does not belong to the cluster. `findOwnAddresses`
 * answers a task that is not healthy yet with its own addresses, for example so that its health check can call its
 * service by name.
 */
function findRecords(name: string, client: DnsClient, table: DnsNameTable): ResourceRecord[] | undefined {
  const address = parseReverseName(name);
  if (address !== undefined)
    return table.findNamesByAddress(client.networks, address)?.map((data) => ({ type: 'PTR' as const, data }));
  return (table.findOwnAddresses(client, name) ?? table.findAddresses(client, name))?.map(toAddressRecord);
}

/** Fisher-Yates shuffle, because many clients use only the first address. */
function shuffle<T>(items: readonly T[], random: Random): T[] {
  const result = [...items];
  for (let i = result.length - 1; i > 0; i--) {
    const j = random.int(i + 1);
    [result[i], result[j]] = [result[j] as T, result[i] as T];
  }
  return result;
}
