/**
 * What the kernel knows of a connection. A busy process answers late, but its kernel still acknowledges at once what it
 * receives. So the kernel can tell a busy peer from a host that is gone.
 */
import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import { groupBy } from '../../lib/group-by.js';
import { SingleFlight } from '../../lib/single-flight.js';
import type { HostPort } from './address.js';

const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
const ESTABLISHED = '01';
const LISTEN = '0A';

/** The tables have a line for each connection, so all who ask at the same time share one reading. */
const reading = new SingleFlight(async () => {
  const tables = await Promise.all(TABLES.map((path) => readFile(path, 'utf8').catch(() => '')));
  return unacknowledgedBytes(tables.join('\n'));
});

/**
 * Whether the host at the other end of an open connection has acknowledged everything that was sent. Also false if
 * there is no such connection, or if the kernel does not report this (not Linux).
 */
export async function hasAcknowledgedAll(peer: HostPort): Promise<boolean> {
  const unacknowledged = (await reading.ask())(peer);
  return unacknowledged.length > 0 && unacknowledged.every((bytes) => bytes === 0);
}

/**
 * Reads a table as in proc(5). Returns a function that finds how many bytes wait for an acknowledgement, for each open
 * connection to a peer.
 */
export function unacknowledgedBytes(table: string): (peer: HostPort) => number[] {
  const open = table.split('\n').flatMap((line) => {
    const [, , remote = '', state, queues = ''] = line.trim().split(/\s+/, 5);
    const [host = '', port = ''] = remote.split(':');
    return state === ESTABLISHED ? [{ host, port: parseInt(port, 16), bytes: parseInt(queues, 16) }] : []; // "sent:received"
  });
  const byPort = groupBy(open, ({ port }) => port);
  return (peer) =>
    (byPort.get(peer.port) ?? []).filter(({ host }) => hostOf(host) === plainHost(peer.host)).map(({ bytes }) => bytes);
}

/** Returns the addresses of the listening sockets in such a table. */
export function listenersIn(table: string): HostPort[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/, 4);
    const [host = '', port = ''] = local.split(':');
    return state === LISTEN ? { host: hostOf(host), port: parseInt(port, 16) } : [];
  });
}

/** The kernel prints an address as words of 32 bits, each in the byte order of this machine: little-endian. */
function hostOf(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => [...Buffer.from(word, 'hex')].reverse());
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, i) =>
    (((bytes[2 * i] ?? 0) << 8) | (bytes[2 * i + 1] ?? 0)).toString(16),
  );
  return plainHost(groups.join(':'));
}

/**
 * Returns one spelling for each address. An IPv4 address that an IPv6 socket shows becomes an
 * IPv4 address (RFC 4291, 2.5.5.2).
 */
function plainHost(host: string): string {
  if (!host.includes(':')) return host;
  const { address } = new SocketAddress({ address: host, family: 'ipv6' });
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}
