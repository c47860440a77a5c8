/** Turns the results of a test into the facts and notes of `swarm network verify`. */
import { canonicalizeAddress } from '../../../lib/ip.js';
import { describeNarrowPath } from '../../../model/network/fact-text.js';
import { formatFact } from '../../../model/network/facts.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { CommandRunner } from '../commands.js';
import { safeLine } from '../../../host/network/safe-line.js';
import { getRouteMtu, type IpRouteJson } from '../plan-devices.js';
import { parseToolOutput } from '../readback.js';
import type { TestedPath } from './monitor.js';
import { computeOverheadBytes } from './plan.js';

export interface PathReport {
  paths: NetworkPath[];
  /** A line for each path that is broken. */
  facts: NetworkFact[];
  /** A line for each path that has a small MTU, but works. */
  notes: string[];
}

/** `local` is this node's VTEP address. */
export async function buildPathReport(
  tested: readonly TestedPath[],
  commands: CommandRunner,
  local: string,
): Promise<PathReport> {
  const mtus = await readRouteMtus(tested, commands, local);
  const broken: NetworkFact[] = [];
  const notes = new Map<string, string>();
  // Of two paths to a peer, the encrypted one needs the smaller MTU, so its note wins.
  for (const { path, result } of tested.toSorted(
    (a, b) => computeOverheadBytes(a.path) - computeOverheadBytes(b.path),
  )) {
    const { carried, port, encrypted } = result;
    const [addr, overhead] = [canonicalizeAddress(path.peer.addr), computeOverheadBytes(path)];
    const needed = path.mtu + overhead;
    const mtu = mtus.get(addr) ?? needed;
    if (carried === 0) broken.push(formatFact.silent(addr, port, encrypted));
    else if (carried < path.mtu) broken.push(formatFact.blackHole(addr, carried + overhead, needed, carried));
    else if (mtu < needed) notes.set(addr, describeNarrowPath(addr, mtu, needed, mtu - overhead));
  }
  return { paths: tested.map(({ result }) => result), facts: broken, notes: [...notes.values()].sort() };
}

/** Returns the path MTUs that the kernel has learnt or was configured with, by the peer's address. */
async function readRouteMtus(
  tested: readonly TestedPath[],
  commands: CommandRunner,
  local: string,
): Promise<Map<string, number | undefined>> {
  if (tested.length === 0) return new Map();
  const input = tested.map(({ path }) => safeLine`route get ${path.peer.addr} from ${local}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const toMtuEntries = (routes: IpRouteJson[]) =>
    routes.map((route) => [canonicalizeAddress(route.dst), getRouteMtu(route)] as const);
  return new Map(stdout.split('\n').flatMap((json) => parseToolOutput('ip route get', json, [], toMtuEntries)));
}
