/**
 * A "path" is the network connection from this node to one peer node, either plain or encrypted. A monitor probes these
 * paths. This controller passes the results on to the node's network state (`records`), kernel and reverse proxy, so
 * that new connections avoid the tasks behind a broken path. It also reports on the paths for `swarm network verify`.
 */
import { safeLine } from '../../../host/network/safe-line.js';
import type { Clock } from '../../../lib/clock.js';
import { canonicalizeAddress } from '../../../lib/ip.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { describeNarrowPath } from '../../../model/network/fact-text.js';
import { createFact } from '../../../model/network/facts.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { PathStatus } from '../../../proto/gen/swarm/v1/PathStatus.js';
import type { NetworkApplier } from '../applier.js';
import type { CommandRunner } from '../commands.js';
import { getRouteMtu, type IpRouteJson } from '../plan-devices.js';
import { parseToolOutput } from '../readback.js';
import type { NetworkApplyResult } from '../record-reconciler.js';
import type { NetworkRecordIndex } from '../records.js';
import type { TestedPath } from './monitor.js';
import { NetworkPathMonitor } from './monitor.js';
import { computeAssumedMtu, computeOverheadBytes, isPathNeeded, planPaths, type PeerPath } from './plan.js';
import type { SendProbe } from './probe.js';

export interface PathProbeOptions {
  /** If undefined, the node sends no probes. */
  sendProbe: SendProbe | undefined;
}

export interface PathCallbacks {
  /** Called when `status` or `mtu` has changed. */
  onPaths: () => void;
  /** Called when `avoidedTasks` have changed because of a probe's result, and not because of a change in `records`. */
  onAvoidedTasksChange: () => void;
}

interface PathControllerOptions extends PathProbeOptions, PathCallbacks {
  records: NetworkRecordIndex;
  applier: Pick<NetworkApplier, 'devices' | 'dirty'>;
  networks: { waitUntilApplied(): Promise<NetworkApplyResult>; waitUntilSettled(): Promise<NetworkApplyResult> };
  commands: CommandRunner;
  selfAddr: () => string;
  clock: Clock;
  random: Random;
  log: Log;
}

export class PathController {
  readonly #options: PathControllerOptions;
  readonly #monitor: NetworkPathMonitor | undefined;
  #mtu = 0;

  constructor(options: PathControllerOptions) {
    const { sendProbe: send, records, applier } = options;
    this.#options = options;
    this.#monitor =
      send &&
      new NetworkPathMonitor({
        ...options,
        send,
        plan: () => planPaths(records, applier.devices, options.selfAddr()),
        countPeers: () => records.peers.size,
        onAvoid: (paths) => this.#avoidPaths(paths),
        onStatus: () => options.onPaths(),
      });
  }

  /** Undefined if no path is broken. */
  get status(): PathStatus | undefined {
    return this.#monitor?.status;
  }
  /**
   * The MTU that TCP connections to this node assume for its host. Peers need it for the size of their probes. 0 if it
   * is not known yet.
   */
  get mtu(): number {
    return this.#mtu;
  }
  /** The ids of the tasks that this node's proxy cannot reach over the ingress network. */
  get avoidedTasks(): ReadonlySet<string> {
    const { unreachableEndpoints: avoided, networks } = this.#options.records;
    return new Set(avoided.flatMap(({ network_id, task_id }) => (networks.get(network_id)?.ingress ? task_id : [])));
  }

  /** Call it when the records or the devices may have changed. */
  handleChange(): void {
    const { records, applier, selfAddr, onPaths } = this.#options;
    if (!this.#monitor || applier.devices.length === 0) return;
    this.#monitor.invalidate();
    const mtu = computeAssumedMtu(records, applier.devices, selfAddr());
    if (mtu === this.#mtu) return;
    this.#mtu = mtu;
    onPaths();
  }
  /** Tests the paths to these nodes now. With an empty list, it tests the paths that tasks need. */
  async test(peerIds: readonly string[]): Promise<PathReport> {
    const { networks, commands, selfAddr } = this.#options;
    await networks.waitUntilSettled();
    const isSelected = peerIds.length === 0 ? isPathNeeded : ({ peer }: PeerPath) => peerIds.includes(peer.node_id);
    return buildPathReport((await this.#monitor?.test(isSelected)) ?? [], commands, selfAddr());
  }
  stop(): void {
    this.#monitor?.stop();
  }

  #avoidPaths(paths: readonly PeerPath[]): void {
    const { records, applier, networks, onAvoidedTasksChange } = this.#options;
    const destinations = paths.flatMap(({ peer: { node_id }, networkIds }) =>
      networkIds.map((network_id) => ({ node_id, network_id })),
    );
    records.setUnreachable(destinations, applier.dirty);
    void networks.waitUntilApplied();
    onAvoidedTasksChange();
  }
}

interface PathReport {
  paths: NetworkPath[];
  /** A diagnostic message for each path that is broken. */
  facts: NetworkFact[];
  /** A remark for each path that has a small MTU, but works. */
  notes: string[];
}

/**
 * Turns the results of a test into the findings of `swarm network verify`. A result's `carried` is the largest packet
 * size that got through, or 0 if no probe was answered. `vtepAddress` is this node's VXLAN tunnel endpoint address.
 */
async function buildPathReport(
  tested: readonly TestedPath[],
  commands: CommandRunner,
  vtepAddress: string,
): Promise<PathReport> {
  const routeMtus = await readRouteMtus(tested, commands, vtepAddress);
  const broken: NetworkFact[] = [];
  const notes = new Map<string, string>();
  // A peer can have a plain and an encrypted path, but gets only one note. The encrypted path has more overhead, and so
  // leaves the smaller MTU. It is sorted last, so that its note overwrites the other.
  for (const { path, result } of tested.toSorted(
    (a, b) => computeOverheadBytes(a.path) - computeOverheadBytes(b.path),
  )) {
    const { carried, port, encrypted } = result;
    const [addr, overhead] = [canonicalizeAddress(path.peer.addr), computeOverheadBytes(path)];
    const neededHostMtu = path.mtu + overhead;
    const mtu = routeMtus.get(addr) ?? neededHostMtu;
    if (carried === 0) broken.push(createFact.silent(addr, port, encrypted));
    else if (carried < path.mtu) broken.push(createFact.blackHole(addr, carried + overhead, neededHostMtu, carried));
    else if (mtu < neededHostMtu) notes.set(addr, describeNarrowPath(addr, mtu, neededHostMtu, mtu - overhead));
  }
  return { paths: tested.map(({ result }) => result), facts: broken, notes: [...notes.values()].sort() };
}

/** Returns the path MTUs that the kernel has learnt or was configured with, by the peer's address. */
async function readRouteMtus(
  tested: readonly TestedPath[],
  commands: CommandRunner,
  vtepAddress: string,
): Promise<Map<string, number | undefined>> {
  if (tested.length === 0) return new Map();
  const input = tested.map(({ path }) => safeLine`route get ${path.peer.addr} from ${vtepAddress}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const toMtuEntries = (routes: IpRouteJson[]) =>
    routes.map((route) => [canonicalizeAddress(route.dst), getRouteMtu(route)] as const);
  return new Map(stdout.split('\n').flatMap((json) => parseToolOutput('ip route get', json, [], toMtuEntries)));
}
