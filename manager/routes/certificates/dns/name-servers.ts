/**
 * Queries a name's authoritative name servers, as an ACME authority will. The host's own resolver may have an internal
 * zone of the same name, or have cached that a record was missing. So it is only used to find the top-level domain, and
 * delegations are followed from there.
 */
import { Resolver } from 'node:dns/promises';
import { connect, isIP } from 'node:net';
import dns, { type Answer, type Packet } from 'dns-packet';
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { isInZone } from '../../../../model/dns/names.js';
import { isLinkLocal } from '../../../monitoring/channels/addresses.js';

/** What one name server of a zone has at a name. */
export interface Told {
  server: string;
  /** The target of its CNAME record. */
  alias: string | undefined;
  texts: string[];
}

export interface NameServers {
  /** Returns an answer for each server of the name's zone that responds. */
  ask(name: string, signal: AbortSignal): Promise<Told[]>;
  /** Asks the host's resolver for the name's CNAME. It is the fallback if no authoritative server responds. */
  guessAlias(name: string): Promise<string | undefined>;
}

const SERVERS_MAX = 8;
/** This many servers are queried first. One response is enough to follow a delegation. */
const FIRST = 2;

interface Server {
  name: string;
  /** The glue address from the delegation. */
  address?: string | undefined;
}
interface Reply {
  server: string;
  packet: Packet;
}

export class PublicNameServers implements NameServers {
  readonly #clock: Clock;
  readonly #port: number;
  readonly #resolver = new Resolver({ timeout: limits.name_check_ms / 3, tries: 2 });

  constructor(clock: Clock, { port = 53, resolver }: { port?: number; resolver?: string } = {}) {
    this.#clock = clock;
    this.#port = port;
    if (resolver) this.#resolver.setServers([resolver]);
  }

  async ask(name: string, signal: AbortSignal): Promise<Told[]> {
    let { zone, servers } = await this.#top(name);
    for (;;) {
      const askAll = async (some: readonly Server[]): Promise<Reply[]> =>
        (await Promise.all(some.map((server) => this.#askOne(server, name, signal)))).flat();
      const delegationIn = (replies: readonly Reply[]) => replies.flatMap((one) => delegationOf(one, name, zone))[0];
      const replies = await askAll(servers.slice(0, FIRST));
      if (!delegationIn(replies)) replies.push(...(await askAll(servers.slice(FIRST, SERVERS_MAX))));
      signal.throwIfAborted();
      const next = delegationIn(replies);
      if (!next) return replies.filter(isAuthoritative).map((reply) => toldIn(reply, name));
      ({ zone, servers } = next);
    }
  }

  async guessAlias(name: string): Promise<string | undefined> {
    return (await orNone(this.#resolver.resolveCname(name))).map(plain)[0];
  }

  /** Returns the highest zone of the name that the resolver knows. */
  async #top(name: string): Promise<{ zone: string; servers: Server[] }> {
    const labels = name.split('.');
    for (let count = 1; count <= labels.length; count++) {
      const zone = labels.slice(-count).join('.');
      const names = await orNone(this.#resolver.resolveNs(zone));
      if (names.length > 0) return { zone, servers: names.map((each) => ({ name: plain(each) })) };
    }
    return { zone: '', servers: [] };
  }

  async #askOne(server: Server, name: string, signal: AbortSignal): Promise<Reply[]> {
    const address =
      server.address ??
      (await orNone(this.#resolver.resolve4(server.name)))[0] ??
      (await orNone(this.#resolver.resolve6(server.name)))[0];
    if (address === undefined || isLinkLocal({ address, family: isIP(address) })) return [];
    return orNone(this.#query(address, name, signal).then((packet) => [{ server: server.name, packet }]));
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
async function orNone<T>(found: Promise<T[]>): Promise<T[]> {
  const [result] = await Promise.allSettled([found]);
  return result.status === 'fulfilled' ? result.value : [];
}

const plain = (name: string): string => name.toLowerCase().replace(/\.$/, '');
const isAuthoritative = ({ packet }: Reply): boolean => ((packet.flags ?? 0) & dns.AUTHORITATIVE_ANSWER) !== 0;
const at = (name: string, records: readonly Answer[] = []): Answer[] =>
  records.filter((one) => plain(one.name) === name);

/** Only a delegation to a zone further down counts, so following delegations terminates. */
function delegationOf(reply: Reply, name: string, from: string): { zone: string; servers: Server[] }[] {
  const { authorities = [], additionals } = reply.packet;
  const zone = plain(authorities.find(({ type }) => type === 'NS')?.name ?? '');
  if (isAuthoritative(reply) || zone.length <= from.length || !isInZone(name, zone)) return [];
  const names = at(zone, authorities).flatMap((one) => (one.type === 'NS' ? plain(one.data) : []));
  const glueOf = (server: string) => at(server, additionals).flatMap((one) => (one.type === 'A' ? one.data : []))[0];
  return [{ zone, servers: names.map((each) => ({ name: each, address: glueOf(each) })) }];
}

function toldIn({ server, packet }: Reply, name: string): Told {
  const own = at(name, packet.answers);
  return {
    server,
    alias: own.flatMap((one) => (one.type === 'CNAME' ? plain(one.data) : []))[0],
    texts: own.flatMap((one) => (one.type === 'TXT' ? [one.data].flat().join('') : [])),
  };
}
