/**
 * Reads the state of TCP connections from the kernel's tables in /proc. A busy process responds late, but its kernel
 * still acknowledges packets at once. So the retransmission count tells a busy peer from a host that is gone.
 */
import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import { SingleFlight } from '../../lib/single-flight.js';
import type { HostPort } from './address.js';

const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
const ESTABLISHED = '01';
const LISTEN = '0A';
/**
 * One retransmission may be due to a single lost packet, so it is tolerated. The kernel sends the second after about
 * 0.8 s in a local network, however busy this process is.
 */
const RETRANSMISSIONS_MAX = 1;

export interface ConnectionId {
  localPort: number;
  peer: HostPort;
}

/** The tables have a line for every connection, so concurrent callers share one read. */
const sharedRead = new SingleFlight(async () => {
  const tables = await Promise.all(TABLES.map((path) => readFile(path, 'utf8').catch(() => '')));
  return parseRetransmissions(tables.join('\n'));
});

/**
 * Whether the host at the other end of a connection acknowledges what is sent to it. False if the connection is closed,
 * or if the kernel does not report this (not Linux).
 */
export async function isAcknowledging(connection: ConnectionId): Promise<boolean> {
  const retransmissions = (await sharedRead.request())(connection);
  return retransmissions !== undefined && retransmissions <= RETRANSMISSIONS_MAX;
}

/**
 * Parses a table as in proc(5). Returns a function that looks up the number of unanswered retransmissions on an open
 * connection. TCP's own probes count too: the kernel sends them while the connection is idle, the peer's buffer is
 * full, or there is no route.
 */
export function parseRetransmissions(table: string): (connection: ConnectionId) => number | undefined {
  const established = table.split('\n').flatMap((line) => {
    const [, local = '', remote = '', state, , , retransmits = '', , probes = ''] = line.trim().split(/\s+/, 9);
    if (state !== ESTABLISHED) return [];
    const [host = '', port = ''] = remote.split(':');
    const ports = `${parseInt(local.slice(-4), 16)} ${parseInt(port, 16)}`;
    return { ports, host, count: Math.max(parseInt(retransmits, 16), parseInt(probes, 10)) };
  });
  const byPorts = Map.groupBy(established, ({ ports }) => ports);
  return ({ localPort, peer }) =>
    byPorts.get(`${localPort} ${peer.port}`)?.find(({ host }) => decodeHexAddress(host) === normalizeHost(peer.host))
      ?.count;
}

/** Returns the addresses of the listening sockets in such a table. */
export function parseListeners(table: string): HostPort[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/, 4);
    const [host = '', port = ''] = local.split(':');
    return state === LISTEN ? { host: decodeHexAddress(host), port: parseInt(port, 16) } : [];
  });
}

/** An incoming connection that its program has not accepted yet, or whose data it has not read. */
export interface QueuedConnection {
  key: string;
  isAccepted: boolean;
}

export function parseQueuedConnections(table: string): QueuedConnection[] {
  const sockets = table.split('\n').map((line) => {
    const [, local = '', remote = '', state, queues = '', , , , , inode] = line.trim().split(/\s+/, 10);
    return { key: `${local} ${remote}`, port: local.slice(-4), state, queues, inode };
  });
  const listening = new Set(sockets.filter(({ state }) => state === LISTEN).map(({ port }) => port));
  return sockets.flatMap(({ key, port, state, queues, inode }) => {
    if (!listening.has(port) || state !== ESTABLISHED) return [];
    const isAccepted = inode !== '0'; // a socket gets its inode with its file descriptor
    return isAccepted && queues.endsWith(':00000000') ? [] : { key, isAccepted };
  });
}

/** The kernel prints an address as words of 32 bits, each in the byte order of this machine: little-endian. */
function decodeHexAddress(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => [...Buffer.from(word, 'hex')].reverse());
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, i) =>
    (((bytes[2 * i] ?? 0) << 8) | (bytes[2 * i + 1] ?? 0)).toString(16),
  );
  return normalizeHost(groups.join(':'));
}

/**
 * Returns one spelling for each address. An IPv4 address that an IPv6 socket shows becomes an
 * IPv4 address (RFC 4291, 2.5.5.2).
 */
function normalizeHost(host: string): string {
  if (!host.includes(':')) return host;
  const { address } = new SocketAddress({ address: host, family: 'ipv6' });
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}
