/** Turns the results of a test into the facts and notes of `swarm network verify`. */
import { canonicalAddress } from '../../../lib/ip.js';
import { describeNarrowPath } from '../../../model/network/fact-text.js';
import { facts } from '../../../model/network/facts.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { Commands } from '../commands.js';
import { line } from '../../../host/network/line.js';
import { mtuOfRoute, type RouteAnswer } from '../plan-devices.js';
import { answerOf } from '../readback.js';
import type { TestedPath } from './monitor.js';
import { bytesAdded } from './plan.js';

export interface PathReport {
  paths: NetworkPath[];
  /** A line for each path that is broken. */
  facts: NetworkFact[];
  /** A line for each path that has a small MTU, but works. */
  notes: string[];
}

/** `local` is this node's VTEP address. */
export async function reportOn(tested: readonly TestedPath[], commands: Commands, local: string): Promise<PathReport> {
  const mtus = await routeMtus(tested, commands, local);
  const broken: NetworkFact[] = [];
  const notes = new Map<string, string>();
  // Of two paths to a peer, the encrypted one needs the smaller MTU, so its note wins.
  for (const { path, result } of tested.toSorted((a, b) => bytesAdded(a.path) - bytesAdded(b.path))) {
    const { carried, port, encrypted } = result;
    const [addr, added] = [canonicalAddress(path.peer.addr), bytesAdded(path)];
    const needed = path.mtu + added;
    const mtu = mtus.get(addr) ?? needed;
    if (carried === 0) broken.push(facts.silent(addr, port, encrypted));
    else if (carried < path.mtu) broken.push(facts.blackHole(addr, carried + added, needed, carried));
    else if (mtu < needed) notes.set(addr, describeNarrowPath(addr, mtu, needed, mtu - added));
  }
  return { paths: tested.map(({ result }) => result), facts: broken, notes: [...notes.values()].sort() };
}

/** Returns the path MTUs that the kernel has learnt or was configured with, by the peer's address. */
async function routeMtus(
  tested: readonly TestedPath[],
  commands: Commands,
  local: string,
): Promise<Map<string, number | undefined>> {
  if (tested.length === 0) return new Map();
  const input = tested.map(({ path }) => line`route get ${path.peer.addr} from ${local}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const read = (routes: RouteAnswer[]) =>
    routes.map((route) => [canonicalAddress(route.dst), mtuOfRoute(route)] as const);
  return new Map(stdout.split('\n').flatMap((json) => answerOf('ip route get', json, [], read)));
}
