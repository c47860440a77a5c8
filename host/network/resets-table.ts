/**
 * Builds the nftables rules that reset TCP connections whose other end is gone, even idle connections. Pure.
 *
 * A socket accepts a reset only with the sequence number that it expects, which no program here knows. So the socket
 * first gets a _tickle ACK_: a segment that seems to come from its peer, with a wrong sequence number. The socket
 * answers with the right numbers, and a rule rejects that answer with a matching reset. Unlike `ss --kill`, this needs
 * no option of the kernel and no access to the socket, so it also reaches the clients of published ports.
 *
 * Node.js has no raw sockets. So each tickle begins as a SYN to the loopback address, which a rule rewrites.
 */
import { limits } from '../../lib/limits.js';

const RESETS_TABLE = 'inet swarm_resets';
export const RESETS_REMOVAL_SCRIPT = `table ${RESETS_TABLE}\ndelete table ${RESETS_TABLE}\n`;

/**
 * The destination port of the SYNs that become tickles. No program can listen at port 0, so the rule that rewrites them
 * catches no other packets.
 */
export const TICKLE_PORT = 0;

/**
 * The TCP flags of the two kinds of tickle. Each kind is sent to all sockets in its own round. The SYN-ACK looks like a
 * late duplicate of the handshake, so Linux's stateful firewalls pass it on to a client. The client answers with a
 * challenge ACK (RFC 5961), but a kernel may limit the rate of those. The plain ACK covers the sockets that have not
 * answered. It would not be enough alone: a kernel may ignore it if its random sequence numbers look old.
 */
export const TICKLE_FLAGS = { synAck: 0x12, ack: 0x10 };

/**
 * The byte of the TCP header that has the flags. `tcp flags set` would also rewrite the byte before it, which has the
 * header's length, and Linux 7.3 silently skips such a rule. This form does not update the checksum, which is correct:
 * the kernel completes the checksum of its own SYN after all rules.
 */
const TCP_FLAGS_BYTE = '@th,104,8';

/** The surviving end of a connection, with the addresses as its socket sees them. */
export interface HalfOpenSocket {
  address: string;
  port: string;
  peer: string;
  peerPort: string;
  /**
   * The server's own address. It distinguishes this connection from a new connection with the same ports, to another
   * backend.
   */
  responder: string;
}

const IPV4 = { ip: 'ip', type: 'ipv4_addr', loopback: '127.0.0.1' };
const IPV6 = { ip: 'ip6', type: 'ipv6_addr', loopback: '::1' };
export const getSocketFamily = ({ address }: HalfOpenSocket) => (address.includes(':') ? IPV6 : IPV4);

/** Returns commands that create the table, or replace it. Each SYN then tickles the next socket of its family. */
export function buildResetsScript(allSockets: readonly HalfOpenSocket[], flags: number): string {
  const parts = [IPV4, IPV6].flatMap((family) => {
    const sockets = allSockets.filter((socket) => getSocketFamily(socket) === family);
    return sockets.length === 0 ? [] : [buildTickleChains(family, sockets, flags), buildRejectChains(family, sockets)];
  });
  return `${RESETS_REMOVAL_SCRIPT}table ${RESETS_TABLE} {${parts.join('')}\n}\n`;
}

/**
 * Returns the chains that rewrite each SYN into a tickle. They run before connection tracking. A chain of the type
 * `route` routes the packet to the new destination.
 */
function buildTickleChains({ ip, loopback }: typeof IPV4, sockets: readonly HalfOpenSocket[], flags: number): string {
  const pickNext = (field: keyof HalfOpenSocket): string =>
    `numgen inc mod ${sockets.length} map { ${sockets.map((socket, i) => `${i} : ${socket[field]}`).join(', ')} }`;
  return `
  chain rewrite_${ip} {
    notrack ${TCP_FLAGS_BYTE} set ${flags}
    ${ip} saddr set ${pickNext('peer')} tcp sport set ${pickNext('peerPort')}
    ${ip} daddr set ${pickNext('address')} tcp dport set ${pickNext('port')}
  }
  chain tickle_${ip} {
    type route hook output priority -300
    ${ip} daddr ${loopback} tcp dport ${TICKLE_PORT} goto rewrite_${ip}
  }`;
}

/**
 * Returns the chains that reject the sockets' answers with a reset. They run after connection tracking, and before
 * addresses are translated. The hook `output` sees programs of this host. The set's elements expire, in case swarmd
 * crashes before it removes the table.
 */
function buildRejectChains({ ip, type }: typeof IPV4, sockets: readonly HalfOpenSocket[]): string {
  const keys = sockets.map((socket) =>
    [socket.address, socket.port, socket.peer, socket.peerPort, socket.responder].join(' . '),
  );
  const key = `${ip} saddr . tcp sport . ${ip} daddr . tcp dport . ct reply ${ip} saddr`;
  const buildChain = (hook: string): string => `
  chain ${hook}_${ip} {
    type filter hook ${hook} priority -151
    ${key} @sockets_${ip} reject with tcp reset
  }`;
  return `
  set sockets_${ip} {
    type ${type} . inet_service . ${type} . inet_service . ${type}
    timeout ${limits.network_command_ms / 1000}s
    elements = { ${keys.join(', ')} }
  }${buildChain('prerouting')}${buildChain('output')}`;
}
