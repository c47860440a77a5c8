/**
 * Finds members to which the largest packets of this node's networks do not travel in one piece. Each member gets
 * datagrams at the port of VXLAN, which its table refuses (chain `admitted`). The refusal shows that one has arrived.
 */
import { createSocket } from 'node:dgram';
import type { Clock, Millis } from '../../lib/clock.js';
import { canonicalAddress } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import { facts, type NetworkRecords } from '../../model/network/facts.js';
import type { Commands } from './commands.js';
import { line } from './line.js';
import { vxlanOf } from './names-of-devices.js';
import { underlayOf, VXLAN_BYTES } from './mtu.js';
import { mtuOfRoute, type RouteAnswer } from './plan-devices.js';
import { answerOf, type Device } from './readback.js';

/** A host refuses about one datagram in a second for each sender (net.ipv4.icmp_ratelimit). */
const ROUND: Millis = 1_100;
/** Every path carries this size (RFC 791). */
const LEAST = 576;
/** The MTUs of common links and tunnels, the largest first. */
const COMMON = [9000, 1500, 1492, 1480, 1460, 1450, 1440, 1420, 1400, 1380, 1350, 1300, 1280, 1200, LEAST];
/** Headers of IP and UDP. */
const HEADERS = { ipv4: 28, ipv6: 48 };

export interface Probe {
  from: string;
  to: string;
  port: number;
  /** Of the whole IP packet. */
  size: number;
}

export interface PathsOptions {
  commands: Commands;
  clock: Clock;
  random: Random;
  /** Address of this node's end of the overlay. */
  local: string;
  devices: readonly Device[];
  /** Sends a datagram, and calls `onRefused` if the answer comes. Returns a function that stops waiting. */
  probe?: (probe: Probe, onRefused: () => void) => () => void;
}

export interface PathReport {
  /** Paths that lose large packets without an error. */
  facts: string[];
  /** Paths that are narrow, but work. */
  notes: string[];
}

/** The way to one member, for the networks that this node shares with it. */
interface Path {
  addr: string;
  port: number;
  /** Size of their largest packet between the hosts. */
  needed: number;
  /** The most that encapsulation adds in any of them. */
  added: number;
}

/** Says nothing about a member that refuses no datagram: it is down, has an earlier version, or ICMP is blocked. */
export async function checkPaths(records: NetworkRecords, options: PathsOptions): Promise<PathReport> {
  const chosen = sample(pathsOf(records, options), limits.network_paths_probed_max, options.random);
  const routed = await knownMtus(chosen, options);
  const paths = chosen.filter(({ addr }) => routed.has(addr));
  const arriving = await Promise.all(paths.map((path) => largestArriving(path, options)));
  // Only now, because a router may have answered a probe with its MTU.
  const known = await knownMtus(paths, options);
  const report: PathReport = { facts: [], notes: [] };
  for (const [i, { addr, needed, added }] of paths.entries()) {
    const [largest = 0, mtu = needed] = [arriving[i], known.get(addr)];
    const isBlackHole = largest > 0 && sizesUpTo(needed).some((size) => size > largest && size <= mtu);
    if (isBlackHole) report.facts.push(facts.blackHole(addr, largest, needed, largest - added));
    else if (mtu < needed) report.notes.push(facts.narrow(addr, mtu, needed, mtu - added));
  }
  return { facts: report.facts.sort(), notes: report.notes.sort() };
}

function pathsOf({ networks, endpoints, peers }: NetworkRecords, { devices, local }: PathsOptions): Path[] {
  const underlay = underlayOf(devices, local);
  const byName = new Map(devices.map((device) => [device.name, device]));
  const paths = new Map<string, Path>();
  const share = (nodeId: string, networkId: string): void => {
    const [peer, network] = [peers.get(nodeId), networks.get(networkId)];
    const device = network && byName.get(vxlanOf(network.vni));
    if (!peer || !device?.vxlan) return;
    const tunnel = byName.get(device.vxlan.link);
    const added = tunnel
      ? underlay.mtu - tunnel.mtu + VXLAN_BYTES.ipv6
      : VXLAN_BYTES[underlay.isIpv6 ? 'ipv6' : 'ipv4'];
    const other = paths.get(nodeId);
    paths.set(nodeId, {
      addr: canonicalAddress(peer.addr),
      port: device.vxlan.port,
      needed: Math.max(device.mtu + added, other?.needed ?? 0),
      added: Math.max(added, other?.added ?? 0),
    });
  };
  for (const { node_id, network_id } of endpoints.values()) share(node_id, network_id);
  for (const { id, ingress } of networks.values()) if (ingress) for (const nodeId of peers.keys()) share(nodeId, id);
  return [...paths.values()];
}

/** Returns up to `count` of the items, at random. */
function sample<T>(items: readonly T[], count: number, random: Random): T[] {
  const left = [...items];
  return Array.from({ length: Math.min(count, left.length) }).flatMap(() => left.splice(random.int(left.length), 1));
}

/** Returns the MTU that the kernel knows for each path, by the member's address. Leaves out those without a route. */
async function knownMtus(paths: readonly Path[], options: PathsOptions): Promise<Map<string, number>> {
  const { commands, devices, local } = options;
  if (paths.length === 0) return new Map();
  const input = paths.map(({ addr }) => line`route get ${addr} from ${local}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const read = (routes: RouteAnswer[]): [string, number][] =>
    routes.flatMap((route) => {
      const mtu = mtuOfRoute(route) ?? devices.find(({ name }) => name === route.dev)?.mtu;
      return mtu === undefined ? [] : [[canonicalAddress(route.dst), mtu]];
    });
  return new Map(stdout.split('\n').flatMap((json) => answerOf('ip route get', json, [], read)));
}

const sizesUpTo = (needed: number): number[] => [needed, ...COMMON.filter((size) => size < needed)];

/**
 * Returns the largest size that has arrived; 0 if none has. Every round begins with the full size, so that neither a
 * lost datagram nor the member's limit on refusals makes a path seem narrow.
 */
async function largestArriving(path: Path, options: PathsOptions): Promise<number> {
  const { needed } = path;
  let largest = await round(path, [needed], options);
  for (const sizes of [[needed, LEAST], sizesUpTo(needed), sizesUpTo(needed)]) {
    if (largest === needed) break;
    largest = Math.max(largest, await round(path, sizes, options));
    if (largest === 0) break;
  }
  return largest;
}

function round({ addr, port, needed }: Path, sizes: readonly number[], options: PathsOptions): Promise<number> {
  const { clock, local, probe = probeByUdp } = options;
  return new Promise((resolve) => {
    let largest = 0;
    const end = (): void => {
      for (const stop of stops) stop();
      resolve(largest);
    };
    const stops = [
      clock.after(ROUND, end),
      ...sizes.map((size) =>
        probe({ from: local, to: addr, port, size }, () => {
          largest = Math.max(largest, size);
          if (size === needed) end();
        }),
      ),
    ];
  });
}

/** Any error but the refusal counts as no answer. Linux forbids fragments on the way, unless it knows a smaller MTU. */
export function probeByUdp({ from, to, port, size }: Probe, onRefused: () => void): () => void {
  const isIpv6 = to.includes(':');
  const socket = createSocket(isIpv6 ? 'udp6' : 'udp4');
  let isOpen = true;
  socket.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'ECONNREFUSED') onRefused();
  });
  socket.once('connect', () => socket.send(Buffer.alloc(size - HEADERS[isIpv6 ? 'ipv6' : 'ipv4'])));
  socket.bind(0, from, () => socket.connect(port, to));
  return () => {
    if (isOpen) socket.close();
    isOpen = false;
  };
}
