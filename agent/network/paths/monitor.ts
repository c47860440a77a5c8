/**
 * Tests this node's network connectivity to other nodes (peers), by sending probes in rounds. "Path" here always means
 * a network path: the connection to one peer over one transport (plain VXLAN or WireGuard). The monitor tells the node
 * which paths to avoid, and the managers which are broken. A path is "suspect" while its health may be about to change,
 * and "needed" if the peer runs tasks that get connections.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { PathStatus } from '../../../proto/gen/swarm/v1/PathStatus.js';
import { isSameMessage } from '../../../proto/objects.js';
import { isPathNeeded, type PeerPath } from './plan.js';
import type { SendProbe } from './probe.js';
import { isSuspect, getWorkingSize, ROUNDS_TO_FAIL } from './state.js';
import { WatchedPath } from './watched-path.js';

/** Longer than a second, since a kernel sends only one ICMP error per second to each sender. */
const ROUND_INTERVAL: Millis = 1_250;
/** Paths that are not suspect are probed in rotation, a few in every fourth round. */
const ROUNDS_PER_ROUTINE_PROBE = 4;

export interface NetworkPathMonitorOptions {
  send: SendProbe;
  /** Returns the paths that this node currently has. */
  plan: () => PeerPath[];
  /** Returns the number of other nodes. */
  countPeers: () => number;
  /** Called with all paths that new connections should avoid, when these have changed. */
  onAvoid: (paths: readonly PeerPath[]) => void;
  /** Called when `status` has changed. */
  onStatus: () => void;
  clock: Clock;
  random: Random;
  log: Log;
}

/** The result of a test. It includes the size of the largest packet that gets through (the working size). */
export interface TestedPath {
  path: PeerPath;
  result: NetworkPath;
}

/** A call of `test` that waits for its probes. It ends in the round `lastRound` at the latest. */
interface PendingTest {
  paths: readonly WatchedPath[];
  lastRound: number;
  end: () => void;
}

export class NetworkPathMonitor {
  readonly #options: NetworkPathMonitorOptions;
  #paths: WatchedPath[] = [];
  #isStale = false;
  #round = 0;
  /**
   * The position in the rotation. Nodes begin at random positions, so that no peer gets the probes of all nodes at
   * once.
   */
  #nextPathIndex: number;
  readonly #tests = new Set<PendingTest>();
  #avoided: readonly PeerPath[] = [];
  #status: PathStatus | undefined;
  #reportedAt = -Infinity;
  #cancelRound: Cancel | undefined;
  #isStopped = false;

  constructor(options: NetworkPathMonitorOptions) {
    this.#options = options;
    this.#nextPathIndex = options.random.int(2 ** 16);
  }

  /** Undefined if no path is broken. */
  get status(): PathStatus | undefined {
    return this.#status;
  }

  /** Call it when the networks, the peers or the devices may have changed. */
  invalidate(): void {
    this.#isStale = true;
    this.#schedule();
  }

  /**
   * Probes some paths now, broken paths first. Resolves at once if the probes are answered, and otherwise within 14 s.
   */
  async test(isSelected: (path: PeerPath) => boolean): Promise<TestedPath[]> {
    if (this.#isStopped) return [];
    this.#refreshPaths();
    const selected = this.#paths.filter(({ path }) => isSelected(path));
    const paths = moveToFront(rotate(selected, this.#nextPathIndex), isBroken).slice(
      0,
      limits.network_paths_probed_max,
    );
    for (const path of paths) {
      path.markSuspect();
      path.probe();
    }
    await new Promise<void>((end) => {
      this.#tests.add({ paths, lastRound: this.#round + ROUNDS_TO_FAIL + 1, end });
      this.#finishTests();
      this.#schedule();
    });
    this.#reportAvoided();
    return paths.flatMap((watched) => {
      const workingSize = getWorkingSize(watched.state, watched.path.mtu);
      return workingSize === undefined ? [] : { path: watched.path, result: watched.toReport(workingSize) };
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRound?.();
    for (const path of this.#paths) path.cancel();
    for (const { end } of this.#tests) end();
  }

  #schedule(): void {
    if (!this.#isStopped) this.#cancelRound ??= this.#options.clock.after(ROUND_INTERVAL, () => this.#runRound());
  }
  #runRound(): void {
    this.#cancelRound = undefined;
    this.#round++;
    if (this.#isStale) this.#refreshPaths();
    for (const path of this.#paths) path.endRound();
    this.#finishTests();
    this.#reportAvoided();
    this.#reportStatus();
    for (const path of this.#selectSuspects()) path.probe();
    if (this.#round % ROUNDS_PER_ROUTINE_PROBE === 1) for (const path of this.#selectRoutinePaths()) path.probe();
    if (this.#paths.length > 0 || this.#status || this.#tests.size > 0) this.#schedule();
  }
  #refreshPaths(): void {
    this.#isStale = false;
    const previous = new Map(this.#paths.map((watched) => [watched.path.key, watched]));
    const planned = this.#options.plan();
    const keys = new Set(planned.map(({ key }) => key));
    const obsoleteBrokenPaths = this.#paths.filter((watched) => isBroken(watched) && !keys.has(watched.path.key));
    // A broken path keeps its state when the peer gets a new key or address. Only answered probes prove a repair.
    const findPredecessor = (path: PeerPath): WatchedPath | undefined =>
      obsoleteBrokenPaths.find(
        (old) => isPathNeeded(path) && old.path.peer.node_id === path.peer.node_id && previous.has(old.path.key),
      );
    this.#paths = planned.map((path) => {
      const watched =
        previous.get(path.key) ??
        findPredecessor(path) ??
        new WatchedPath(path, this.#options.send, () => this.#finishTests());
      previous.delete(watched.path.key);
      watched.path = path;
      return watched;
    });
    for (const gone of previous.values()) gone.cancel();
  }

  #selectSuspects(): WatchedPath[] {
    const suspects = this.#paths.filter(({ state }) => isSuspect(state));
    if (suspects.length <= limits.network_paths_probed_max) return suspects;
    const tested = new Set([...this.#tests].flatMap(({ paths }) => paths));
    const neededFirst = moveToFront(suspects, ({ path }) => isPathNeeded(path));
    return moveToFront(neededFirst, (path) => tested.has(path)).slice(0, limits.network_paths_probed_max);
  }
  /**
   * Returns the next paths of the rotation. The rotation has a position for every peer, even for one to which this node
   * has no path. Otherwise, if one node were the only needed peer of all others, it would get all their probes.
   */
  #selectRoutinePaths(): WatchedPath[] {
    const rotationLength = Math.max(this.#paths.length, this.#options.countPeers());
    const count = Math.min(rotationLength, limits.network_paths_per_turn);
    return Array.from({ length: count }).flatMap(() => this.#paths[this.#nextPathIndex++ % rotationLength] ?? []);
  }

  #finishTests(): void {
    for (const test of this.#tests) {
      const isUndecided = ({ state, path }: WatchedPath): boolean =>
        isSuspect(state) && getWorkingSize(state, path.mtu) === undefined;
      if (this.#round < test.lastRound && test.paths.some(isUndecided)) continue;
      this.#tests.delete(test);
      test.end();
    }
  }
  /**
   * Reports the broken paths, except those where a firewall may merely drop the ICMP replies to the probes
   * (`isConclusive` is false).
   */
  #reportAvoided(): void {
    const avoided = this.#paths.filter((watched) => isBroken(watched) && watched.isConclusive).map(({ path }) => path);
    if (isSameMessage(avoided, this.#avoided)) return;
    this.#avoided = avoided;
    this.#options.onAvoid(avoided);
  }
  /** The more nodes there are, the less often each reports, which limits the cluster's total rate of reports. */
  #reportStatus(): void {
    const { clock, log, countPeers, onStatus } = this.#options;
    const status = computePathStatus(this.#paths);
    if (isSameMessage(status, this.#status)) return;
    if (clock.monotonic() - this.#reportedAt < (1_000 * countPeers()) / limits.network_path_reports_per_second) return;
    if (status?.broken.length) log.warn({ paths: status.broken }, 'paths to other nodes are broken');
    else if (this.#status?.broken.length) log.info('no path to another node is broken any more');
    this.#reportedAt = clock.monotonic();
    this.#status = status;
    onStatus();
  }
}

const isBroken = ({ state, path }: WatchedPath): boolean => state.verdict === 'broken' && isPathNeeded(path);

function computePathStatus(paths: readonly WatchedPath[]): PathStatus | undefined {
  const broken = paths.filter(isBroken).slice(0, limits.network_paths_reported_max);
  /**
   * Whether nothing at all gets through. `maxPacketSize` is the size of the largest packet that does. `isConclusive` is
   * false if a firewall may merely drop the ICMP replies to the probes.
   */
  const isDead = ({ state, isConclusive }: WatchedPath): boolean =>
    state.verdict === 'broken' && state.maxPacketSize === 0 && isConclusive;
  const reaches_nobody =
    paths.some(isDead) && paths.every((watched) => isDead(watched) || watched.state.verdict === 'unknown');
  return broken.length > 0 || reaches_nobody
    ? { broken: broken.map((watched) => watched.toReport()), reaches_nobody }
    : undefined;
}

const moveToFront = <T>(items: readonly T[], isFirst: (item: T) => boolean): T[] =>
  items.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));

const rotate = <T>(items: readonly T[], offset: number): T[] => [
  ...items.slice(offset % items.length),
  ...items.slice(0, offset % items.length),
];
