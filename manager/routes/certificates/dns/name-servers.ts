/**
 * Queries the authoritative name servers of a DNS name for its TXT and CNAME records, as an ACME certificate authority
 * does for a DNS-01 challenge. The host's own resolver may have an internal zone of the same name, or have cached that
 * a record was missing. So that resolver is only used to find the top-level domain, and delegations are followed from
 * there.
 */
import { Resolver } from 'node:dns/promises';
import { connect, isIP } from 'node:net';
import dns, { type Answer, type Packet } from 'dns-packet';
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { isInZone } from '../../../../model/dns/names.js';
import { isLinkLocal } from '../../../monitoring/channels/addresses.js';

/** What one name server of a zone has at a name. */
export interface NameServerAnswer {
  server: string;
  /** The target of its CNAME record. */
  alias: string | undefined;
  texts: string[];
}

export interface AuthoritativeResolver {
  /** Returns an answer for each server of the name's zone that responds. */
  queryAll(name: string, signal: AbortSignal): Promise<NameServerAnswer[]>;
  /** Asks the host's resolver for the name's CNAME. It is the fallback if no authoritative server responds. */
  guessAlias(name: string): Promise<string | undefined>;
}

const SERVERS_MAX = 8;
/** This many servers are queried first. One response is enough to follow a delegation. */
const FIRST_BATCH_SIZE = 2;

interface Server {
  name: string;
  /** The glue address from the delegation. */
  address?: string | undefined;
}
interface Reply {
  server: string;
  packet: Packet;
}

export class PublicDnsResolver implements AuthoritativeResolver {
  readonly #clock: Clock;
  readonly #port: number;
  readonly #resolver = new Resolver({ timeout: limits.name_check_ms / 3, tries: 2 });

  constructor(clock: Clock, { port = 53, resolver }: { port?: number; resolver?: string } = {}) {
    this.#clock = clock;
    this.#port = port;
    if (resolver) this.#resolver.setServers([resolver]);
  }

  async queryAll(name: string, signal: AbortSignal): Promise<NameServerAnswer[]> {
    let { zone, servers } = await this.#findTopZone(name);
    for (;;) {
      const queryServers = async (batch: readonly Server[]): Promise<Reply[]> =>
        (await Promise.all(batch.map((server) => this.#queryServer(server, name, signal)))).flat();
      const findDelegation = (replies: readonly Reply[]) =>
        replies.flatMap((reply) => parseDelegation(reply, name, zone))[0];
      const replies = await queryServers(servers.slice(0, FIRST_BATCH_SIZE));
      if (!findDelegation(replies)) replies.push(...(await queryServers(servers.slice(FIRST_BATCH_SIZE, SERVERS_MAX))));
      signal.throwIfAborted();
      const next = findDelegation(replies);
      if (!next) return replies.filter(isAuthoritative).map((reply) => toAnswer(reply, name));
      ({ zone, servers } = next);
    }
  }

  async guessAlias(name: string): Promise<string | undefined> {
    return (await orEmptyList(this.#resolver.resolveCname(name))).map(normalizeName)[0];
  }

  /** Returns the highest zone of the name that the resolver knows. */
  async #findTopZone(name: string): Promise<{ zone: string; servers: Server[] }> {
    const labels = name.split('.');
    for (let count = 1; count <= labels.length; count++) {
      const zone = labels.slice(-count).join('.');
      const names = await orEmptyList(this.#resolver.resolveNs(zone));
      if (names.length > 0) return { zone, servers: names.map((each) => ({ name: normalizeName(each) })) };
    }
    return { zone: '', servers: [] };
  }

  async #queryServer(server: Server, name: string, signal: AbortSignal): Promise<Reply[]> {
    const address =
      server.address ??
      (await orEmptyList(this.#resolver.resolve4(server.name)))[0] ??
      (await orEmptyList(this.#resolver.resolve6(server.name)))[0];
    if (address === undefined || isLinkLocal({ address, family: isIP(address) })) return [];
    return orEmptyList(this.#query(address, name, signal).then((packet) => [{ server: server.name, packet }]));
  }

  /** Uses TCP, so that no response is truncated. */
  async #query(host: string, name: string, signal: AbortSignal): Promise<Packet> {
    const socket = connect({ host, port: this.#port, signal });
    const cancel = this.#clock.after(limits.name_check_ms, () => socket.destroy(new Error('no answer in time')));
    try {
      socket.write(dns.streamEncode({ type: 'query', id: 1, questions: [{ name, type: 'TXT' }] }));
      let bytes = Buffer.alloc(0);
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        bytes = Buffer.concat([bytes, chunk]);
        if (bytes.length >= 2 && bytes.length >= 2 + bytes.readUInt16BE(0)) break;
      }
      return dns.decode(bytes.subarray(2));
    } finally {
      cancel();
      socket.destroy();
    }
  }
}

/** Treats a failure as no response, so that the other servers still count. */
async function orEmptyList<T>(found: Promise<T[]>): Promise<T[]> {
  const [result] = await Promise.allSettled([found]);
  return result.status === 'fulfilled' ? result.value : [];
}

const normalizeName = (name: string): string => name.toLowerCase().replace(/\.$/, '');
const isAuthoritative = ({ packet }: Reply): boolean => ((packet.flags ?? 0) & dns.AUTHORITATIVE_ANSWER) !== 0;
const filterByName = (name: string, records: readonly Answer[] = []): Answer[] =>
  records.filter((record) => normalizeName(record.name) === name);

/** Only a delegation to a zone further down counts, so following delegations terminates. */
function parseDelegation(reply: Reply, name: string, from: string): { zone: string; servers: Server[] }[] {
  const { authorities = [], additionals } = reply.packet;
  const zone = normalizeName(authorities.find(({ type }) => type === 'NS')?.name ?? '');
  if (isAuthoritative(reply) || zone.length <= from.length || !isInZone(name, zone)) return [];
  const names = filterByName(zone, authorities).flatMap((record) =>
    record.type === 'NS' ? normalizeName(record.data) : [],
  );
  const findGlueAddress = (server: string) =>
    filterByName(server, additionals).flatMap((record) => (record.type === 'A' ? record.data : []))[0];
  return [{ zone, servers: names.map((each) => ({ name: each, address: findGlueAddress(each) })) }];
}

function toAnswer({ server, packet }: Reply, name: string): NameServerAnswer {
  const records = filterByName(name, packet.answers);
  return {
    server,
    alias: records.flatMap((record) => (record.type === 'CNAME' ? normalizeName(record.data) : []))[0],
    texts: records.flatMap((record) => (record.type === 'TXT' ? [record.data].flat().join('') : [])),
  };
}
