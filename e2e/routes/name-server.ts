/** A name server whose names a test sets. It answers over UDP and TCP, and nothing that it says may be cached. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import dns from 'dns-packet';

const NO_SUCH_NAME = 3;

/** Returns a function that stops it. */
export async function serveNames(
  names: ReadonlyMap<string, readonly string[]>,
  { host, port }: { host: string; port: number },
): Promise<() => void> {
  const answer = ({ id, questions = [] }: dns.Packet): dns.Packet => {
    const { name = '', type } = questions[0] ?? {};
    const addresses = names.get(name.toLowerCase()) ?? [];
    const records = addresses.map((data) => ({ name, type: isIPv6(data) ? 'AAAA' : 'A', ttl: 0, data }) as const);
    const flags = dns.AUTHORITATIVE_ANSWER | dns.RECURSION_AVAILABLE | (addresses.length > 0 ? 0 : NO_SUCH_NAME);
    return { id, type: 'response', flags, questions, answers: records.filter((record) => record.type === type) };
  };
  const udp = createSocket('udp4', (query, from) => {
    udp.send(dns.encode(answer(dns.decode(query))), from.port, from.address);
  });
  const tcp = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (query) => socket.write(dns.streamEncode(answer(dns.decode(query.subarray(2))))));
  });
  await Promise.all([once(udp.bind(port, host), 'listening'), once(tcp.listen(port, host), 'listening')]);
  return () => {
    udp.close();
    tcp.close();
  };
}
