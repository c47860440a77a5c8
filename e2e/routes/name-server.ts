/** A name server whose names a test sets. It answers over UDP and TCP, and nothing that it says may be cached. */
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import dns from 'dns-packet';

const NO_SUCH_NAME = 3;
const TOP_SERVER = 'ns.top.test';

export interface Names {
  /** The addresses of each name. */
  own: ReadonlyMap<string, readonly string[]>;
  /**
   * The address of a name server that has the public zones. With it, the own names are those of an inner network. Other
   * hosts get only these, and where the top-level domains are. This host, the authority, gets only the public TXT records.
   */
  publicServer?: string | undefined;
}

/** Returns a function that stops it. */
export async function serveNames(names: Names, { host, port }: { host: string; port: number }): Promise<() => void> {
  const recordsOf = async (name: string, from: string | undefined): Promise<dns.Answer[]> => {
    const { own, publicServer } = names;
    if (publicServer && from === host)
      return (await textsAt(publicServer, name)).map((data) => ({ name, type: 'TXT', ttl: 0, data }));
    if (publicServer && !name.includes('.')) return [{ name, type: 'NS', ttl: 0, data: TOP_SERVER }];
    const addresses = publicServer && name === TOP_SERVER ? [publicServer] : (own.get(name.toLowerCase()) ?? []);
    return addresses.map((data) => ({ name, type: isIPv6(data) ? 'AAAA' : 'A', ttl: 0, data }));
  };
  const answer = async ({ id, questions = [] }: dns.Packet, from: string | undefined): Promise<dns.Packet> => {
    const { name = '', type } = questions[0] ?? {};
    const records = await recordsOf(name, from);
    const flags = dns.AUTHORITATIVE_ANSWER | dns.RECURSION_AVAILABLE | (records.length > 0 ? 0 : NO_SUCH_NAME);
    return { id, type: 'response', flags, questions, answers: records.filter((record) => record.type === type) };
  };
  const udp = createSocket('udp4', (query, from) => {
    void answer(dns.decode(query), from.address).then((reply) => udp.send(dns.encode(reply), from.port, from.address));
  });
  const tcp = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (query: Buffer) => {
      void answer(dns.decode(query.subarray(2)), socket.remoteAddress).then((reply) =>
        socket.write(dns.streamEncode(reply)),
      );
    });
  });
  await Promise.all([once(udp.bind(port, host), 'listening'), once(tcp.listen(port, host), 'listening')]);
  return () => {
    udp.close();
    tcp.close();
  };
}

/** Follows a CNAME record, as a resolver does. */
async function textsAt(server: string, name: string): Promise<string[]> {
  const resolver = new Resolver();
  resolver.setServers([server]);
  const [alias] = await Promise.allSettled([resolver.resolveCname(name)]);
  const [texts] = await Promise.allSettled([
    resolver.resolveTxt((alias.status === 'fulfilled' && alias.value[0]) || name),
  ]);
  return texts.status === 'fulfilled' ? texts.value.map((parts) => parts.join('')) : [];
}
