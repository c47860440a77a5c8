/**
 * Checks from this host whether the ports of the cluster's other nodes are reachable, and whether the managers' clocks
 * agree with the local one. Each finding has a `level` ('good', 'poor' for a problem, or 'unknown' if the check could
 * not run) and a text for the user (`found`).
 */
import { createSocket } from 'node:dgram';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { parseTime, type Clock, type Millis } from '../../lib/clock.js';
import type { NodeNetworks } from '../../proto/gen/swarm/v1/NodeNetworks.js';
import { formatHumanDuration } from '../../lib/human.js';
import type { HostCheckFinding } from '../../host/check-types.js';

const TIMEOUT_MS = 3_000;
/** How long to wait for a host to refuse a datagram. A host that accepts the datagram sends nothing. */
const UDP_REFUSAL_TIMEOUT_MS = 500;
/** The tolerance is large, since managers report their time in whole seconds, and late if they are busy. */
const CLOCK_SKEW_MAX_MS = 20_000;

export interface NetworkProber {
  /** Tries to connect. Resolves to the reason if that fails. */
  probeTcp(host: string, port: number): Promise<string | undefined>;
  probeUdp(host: string, port: number): Promise<string | undefined>;
  /** How far a manager's clock is ahead of the local one. Undefined if the manager does not report its time. */
  measureClockSkew(host: string, port: number): Promise<Millis | undefined>;
}

export interface PeerNode {
  name: string;
  /** The address of the node's manager, as host:port. */
  manager?: string;
  /** The node's VXLAN endpoint (its data path for overlay networks): an address and a UDP port. */
  data?: { host: string; port: number };
  /** The node's WireGuard endpoint. Only set if WireGuard is in use, since the port is closed otherwise. */
  encrypted?: { host: string; port: number };
  /**
   * True if there are encrypted networks, and the node runs no task in an unencrypted network. The port in `data` may
   * then be closed.
   */
  lacksOpenNetworks?: boolean;
  /** Asks the managers for the state of the node's networks, which takes a moment. */
  networks?: () => Promise<PeerNetworkState>;
}

/**
 * `facts` is the number of network settings that the node should have, and is 0 if it has no overlay network. `missing`
 * lists those that it lacks. `err` says why the state is unknown, or is "".
 */
export type PeerNetworkState = Pick<NodeNetworks, 'facts' | 'missing' | 'err'>;

export async function checkPeers(prober: NetworkProber, peers: readonly PeerNode[]): Promise<HostCheckFinding[]> {
  return (await Promise.all(peers.map((peer) => checkPeer(prober, peer)))).flat();
}

/** Returns one finding for all checks that ran, and one finding for each check that could not run. */
async function checkPeer(prober: NetworkProber, peer: PeerNode): Promise<HostCheckFinding[]> {
  const {
    name,
    manager,
    data,
    encrypted,
    lacksOpenNetworks: hasOnlyEncryptedNetworks = false,
    networks: fetchNetworks,
  } = peer;
  const results: string[] = [];
  const unchecked = manager || data || encrypted ? [] : ['the managers do not know its address yet'];
  let level: HostCheckFinding['level'] = 'good';
  const addResult = (text: string, isGood: boolean): void => {
    results.push(text);
    if (!isGood) level = 'poor';
  };
  if (manager !== undefined) {
    const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(manager) ?? [];
    const failure = await prober.probeTcp(host, Number(port));
    addResult(`${port}/tcp ${failure === undefined ? 'answers' : `fails: ${failure}`}`, failure === undefined);
    const skew = failure === undefined ? ((await prober.measureClockSkew(host, Number(port))) ?? 0) : 0;
    if (Math.abs(skew) > CLOCK_SKEW_MAX_MS) {
      const direction = skew > 0 ? 'ahead of' : 'behind';
      const time = formatHumanDuration(Math.abs(skew)).toLowerCase();
      addResult(`its clock is ${direction} this host's by ${time}. Synchronize both clocks with NTP`, false);
    }
  }
  if (data) {
    const port = `${data.port}/udp`;
    const failure = await prober.probeUdp(data.host, data.port);
    const isRefused = failure?.includes('ECONNREFUSED') === true;
    const networkState = isRefused && !hasOnlyEncryptedNetworks ? await fetchNetworks?.() : undefined;
    if (failure === undefined) addResult(`${port} is not refused`, true);
    else if (isRefused && hasOnlyEncryptedNetworks)
      unchecked.push(`${port} cannot be checked until ${name} has tasks in a network that is not encrypted`);
    else if (networkState?.err === '' && networkState.facts === 0)
      unchecked.push(`${port} cannot be checked until ${name} has an overlay network`);
    else addResult(`${port} fails: ${failure}. ${buildUdpPortAdvice(name, data.port, networkState)}`, false);
  }
  if (encrypted) {
    const { host, port } = encrypted;
    const failure = await prober.probeUdp(host, port);
    if (failure === undefined) addResult(`${port}/udp is not refused`, true);
    else
      addResult(`${port}/udp fails: ${failure}. Open UDP port ${port} to all nodes in the firewall of ${name}`, false);
  }
  const subject = `to ${name}`;
  return [
    ...(results.length > 0 ? [{ subject, level, found: results.join(', ') }] : []),
    ...unchecked.map((found) => ({ subject, level: 'unknown' as const, found })),
  ];
}

/**
 * Returns what to do about a failed port. `networkState` is set if the node refused the datagram. A node with an
 * overlay network keeps the port open, so the refusal must then come from a firewall.
 */
function buildUdpPortAdvice(name: string, port: number, networkState: PeerNetworkState | undefined): string {
  if (!networkState) return `Check that ${name} is up, and that its firewall opens UDP port ${port} to all nodes`;
  if (networkState.err !== '')
    return `The managers cannot tell whether ${name} has overlay networks: ${networkState.err}. "swarm node ls" shows its state`;
  if (networkState.missing.some((fact) => fact.startsWith('network ')))
    return `${name} lacks overlay networks that it should have: "swarm network verify" lists them`;
  return `Open UDP port ${port} to all nodes in the firewall of ${name}`;
}

export const createNetworkProber = (clock: Clock): NetworkProber => ({
  probeTcp: (host, port) =>
    new Promise((resolve) => {
      const socket = connect({ host, port, timeout: TIMEOUT_MS });
      const finish = (failure?: string): void => {
        socket.destroy();
        resolve(failure);
      };
      socket.once('connect', () => finish());
      socket.once('timeout', () => finish(`no answer for ${TIMEOUT_MS / 1000} s`));
      socket.once('error', (error) => finish(error.message));
    }),
  probeUdp: (host, port) =>
    new Promise((resolve) => {
      const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
      const finish = (failure?: string): void => {
        cancel();
        socket.close();
        resolve(failure);
      };
      const cancel = clock.after(UDP_REFUSAL_TIMEOUT_MS, finish);
      socket.once('error', (error) => finish(error.message));
      socket.once('connect', () => socket.send(Buffer.alloc(0)));
      socket.connect(port, host); // no callback, so that errors go to the listener
    }),
  measureClockSkew: (host, port) =>
    new Promise((resolve) => {
      // Every response has a Date header. The certificate is not verified, since it would be rejected if the clocks
      // differ.
      const session = connectHttp2(`https://${host.includes(':') ? `[${host}]` : host}:${port}`, {
        rejectUnauthorized: false,
      });
      const finish = (time?: Millis): void => {
        cancel();
        clock.after(0, () => session.destroy()); // in a callback of the session, Node.js 26.1 corrupts its memory
        resolve(time === undefined || Number.isNaN(time) ? undefined : time - clock.now());
      };
      const cancel = clock.after(TIMEOUT_MS, finish);
      session.once('error', () => finish());
      const request = session.request({ ':method': 'POST', 'content-type': 'application/grpc' });
      request.once('error', () => finish());
      request.once('response', ({ date = '' }) => finish(parseTime(date)));
      request.end();
    }),
});
