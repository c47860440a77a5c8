/** Checks whether the other nodes of the cluster are reachable, as far as that can be tested from outside. */
import { createSocket } from 'node:dgram';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { parseTime, type Clock, type Millis } from '../../lib/clock.js';
import type { NodeNetworks } from '../../proto/gen/swarm/v1/NodeNetworks.js';
import { humanDuration } from '../../lib/human.js';
import type { Finding } from '../../host/check.js';

const TIMEOUT_MS = 3_000;
/** How long to wait for a host to refuse a datagram. A host that accepts the datagram sends nothing. */
const REFUSAL_MS = 500;
/** The tolerance is large, since managers report their time in whole seconds, and late if they are busy. */
const AHEAD_MOST_MS = 20_000;

export interface Reach {
  /** Tries to connect. Resolves to the reason if that fails. */
  tcp(host: string, port: number): Promise<string | undefined>;
  udp(host: string, port: number): Promise<string | undefined>;
  /** How far a manager's clock is ahead of the local one. Undefined if the manager does not report its time. */
  ahead(host: string, port: number): Promise<Millis | undefined>;
}

export interface Peer {
  name: string;
  /** The address of the node's manager, as host:port. */
  manager?: string;
  /** The node's endpoint for overlay networks: an address and a UDP port. */
  data?: { host: string; port: number };
  /** The node's WireGuard endpoint. Only set if WireGuard is in use, since the port is closed otherwise. */
  encrypted?: { host: string; port: number };
  /**
   * True if there are encrypted networks, and the node runs no task in an unencrypted network. The port in `data` may
   * then be closed.
   */
  lacksOpenNetworks?: boolean;
  /** Asks the managers for the state of the node's networks, which takes a moment. */
  networks?: () => Promise<NetworksThere>;
}

export type NetworksThere = Pick<NodeNetworks, 'facts' | 'missing' | 'err'>;

export async function checkPeers(reach: Reach, peers: readonly Peer[]): Promise<Finding[]> {
  return (await Promise.all(peers.map((peer) => checkPeer(reach, peer)))).flat();
}

/** Returns one finding for all checks that ran, and one finding for each check that could not run. */
async function checkPeer(reach: Reach, peer: Peer): Promise<Finding[]> {
  const { name, manager, data, encrypted, lacksOpenNetworks = false, networks } = peer;
  const said: string[] = [];
  const unchecked = manager || data || encrypted ? [] : ['the managers do not know its address yet'];
  let level: Finding['level'] = 'good';
  const note = (what: string, isGood: boolean): void => {
    said.push(what);
    if (!isGood) level = 'poor';
  };
  if (manager !== undefined) {
    const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(manager) ?? [];
    const why = await reach.tcp(host, Number(port));
    note(`${port}/tcp ${why === undefined ? 'answers' : `fails: ${why}`}`, why === undefined);
    const ahead = why === undefined ? ((await reach.ahead(host, Number(port))) ?? 0) : 0;
    if (Math.abs(ahead) > AHEAD_MOST_MS) {
      const way = ahead > 0 ? 'ahead of' : 'behind';
      const time = humanDuration(Math.abs(ahead)).toLowerCase();
      note(`its clock is ${way} this host's by ${time}. Synchronize both clocks with NTP`, false);
    }
  }
  if (data) {
    const port = `${data.port}/udp`;
    const why = await reach.udp(data.host, data.port);
    const isRefused = why?.includes('ECONNREFUSED') === true;
    const there = isRefused && !lacksOpenNetworks ? await networks?.() : undefined;
    if (why === undefined) note(`${port} is not refused`, true);
    else if (isRefused && lacksOpenNetworks)
      unchecked.push(`${port} cannot be checked until ${name} has tasks in a network that is not encrypted`);
    else if (there?.err === '' && there.facts === 0)
      unchecked.push(`${port} cannot be checked until ${name} has an overlay network`);
    else note(`${port} fails: ${why}. ${adviceFor(name, data.port, there)}`, false);
  }
  if (encrypted) {
    const { host, port } = encrypted;
    const why = await reach.udp(host, port);
    if (why === undefined) note(`${port}/udp is not refused`, true);
    else note(`${port}/udp fails: ${why}. Open UDP port ${port} to all nodes in the firewall of ${name}`, false);
  }
  const subject = `to ${name}`;
  return [
    ...(said.length > 0 ? [{ subject, level, found: said.join(', ') }] : []),
    ...unchecked.map((found) => ({ subject, level: 'unknown' as const, found })),
  ];
}

/**
 * Returns what to do about a failed port. `networkState` is set if the node refused the datagram. A node with an
 * overlay network keeps the port open, so the refusal must then come from a firewall.
 */
function adviceFor(name: string, port: number, there: NetworksThere | undefined): string {
  if (!there) return `Check that ${name} is up, and that its firewall opens UDP port ${port} to all nodes`;
  if (there.err !== '')
    return `The managers cannot tell whether ${name} has overlay networks: ${there.err}. "swarm node ls" shows its state`;
  if (there.missing.some((fact) => fact.startsWith('network ')))
    return `${name} lacks overlay networks that it should have: "swarm network verify" lists them`;
  return `Open UDP port ${port} to all nodes in the firewall of ${name}`;
}

export const reachOver = (clock: Clock): Reach => ({
  tcp: (host, port) =>
    new Promise((resolve) => {
      const socket = connect({ host, port, timeout: TIMEOUT_MS });
      const end = (why?: string): void => {
        socket.destroy();
        resolve(why);
      };
      socket.once('connect', () => end());
      socket.once('timeout', () => end(`no answer for ${TIMEOUT_MS / 1000} s`));
      socket.once('error', (error) => end(error.message));
    }),
  udp: (host, port) =>
    new Promise((resolve) => {
      const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
      const end = (why?: string): void => {
        cancel();
        socket.close();
        resolve(why);
      };
      const cancel = clock.after(REFUSAL_MS, end);
      socket.once('error', (error) => end(error.message));
      socket.once('connect', () => socket.send(Buffer.alloc(0)));
      socket.connect(port, host); // a callback would get the error instead of the listener
    }),
  ahead: (host, port) =>
    new Promise((resolve) => {
      // Every response has a Date header. The certificate is not verified, since it would be rejected if the clocks
      // differ.
      const session = connectHttp2(`https://${host.includes(':') ? `[${host}]` : host}:${port}`, {
        rejectUnauthorized: false,
      });
      const end = (time?: Millis): void => {
        cancel();
        clock.after(0, () => session.destroy()); // see Connection.close of local-client.ts
        resolve(time === undefined || Number.isNaN(time) ? undefined : time - clock.now());
      };
      const cancel = clock.after(TIMEOUT_MS, end);
      session.once('error', () => end());
      const request = session.request({ ':method': 'POST', 'content-type': 'application/grpc' });
      request.once('error', () => end());
      request.once('response', ({ date = '' }) => end(parseTime(date)));
      request.end();
    }),
});
