/**
 * Probes the paths from this node to other nodes, in rounds. A path is the connection to one peer over one transport
 * (plain VXLAN or WireGuard). The monitor tells the node which paths to avoid, and the managers which are broken. A
 * path is "suspect" while its health may be about to change.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { PathStatus } from '../../../proto/gen/swarm/v1/PathStatus.js';
import { sameMessage } from '../../../proto/objects.js';
import { isNeeded, type Path } from './plan.js';
import type { SendProbe } from './probe.js';
import { isSuspect, resultOf, ROUNDS_TO_FAIL } from './state.js';
import { WatchedPath } from './watched-path.js';

/** Longer than a second, since a kernel sends only one ICMP error per second to each sender. */
const ROUND: Millis = 1_250;
/** Paths that are not suspect are probed in rotation, a few in every fourth round. */
const ROUNDS_PER_TURN = 4;

export interface PathMonitorOptions {
  send: SendProbe;
  plan: () => Path[];
  /** Returns the number of other nodes. */
  peers: () => number;
  /** Called with all paths that new connections should avoid, when these have changed. */
  onAvoid: (paths: readonly Path[]) => void;
  /** Called when `status` has changed. */
  onStatus: () => void;
  clock: Clock;
  random: Random;
  log: Log;
}

export interface TestedPath {
  path: Path;
  result: NetworkPath;
}

interface Test {
  paths: readonly WatchedPath[];
  lastRound: number;
  end: () => void;
}

export class PathMonitor {
  readonly #options: PathMonitorOptions;
  #paths: WatchedPath[] = [];
  #isStale = false;
  #round = 0;
  /**
   * The position in the rotation. Nodes begin at random positions, so that no peer gets the probes of all nodes at
   * once.
   */
  #turn: number;
  readonly #tests = new Set<Test>();
  #avoided: readonly Path[] = [];
  #status: PathStatus | undefined;
  #reportedAt = -Infinity;
  #cancelRound: Cancel | undefined;
  #isStopped = false;

  constructor(options: PathMonitorOptions) {
    this.#options = options;
    this.#turn = options.random.int(2 ** 16);
  }

  /** Undefined if no path is broken. */
  get status(): PathStatus | undefined {
    return this.#status;
  }

  /** Call it when the records or the devices may have changed. */
  changed(): void {
    this.#isStale = true;
    this.#schedule();
  }

  /**
   * Probes some paths now, broken paths first. Resolves at once if the probes are answered, and otherwise within 14 s.
   */
  async test(isWanted: (path: Path) => boolean): Promise<TestedPath[]> {
    if (this.#isStopped) return [];
    this.#replan();
    const wanted = this.#paths.filter(({ path }) => isWanted(path));
    const paths = firstThose(rotated(wanted, this.#turn), isBroken).slice(0, limits.network_paths_probed_max);
    for (const path of paths) {
      path.suspect();
      path.probe();
    }
    await new Promise<void>((end) => {
      this.#tests.add({ paths, lastRound: this.#round + ROUNDS_TO_FAIL + 1, end });
      this.#endTests();
      this.#schedule();
    });
    this.#tellAvoided();
    return paths.flatMap((watched) => {
      const carried = resultOf(watched.state, watched.path.mtu);
      return carried === undefined ? [] : { path: watched.path, result: watched.report(carried) };
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRound?.();
    for (const path of this.#paths) path.cancel();
    for (const { end } of this.#tests) end();
  }

  #schedule(): void {
    if (!this.#isStopped) this.#cancelRound ??= this.#options.clock.after(ROUND, () => this.#nextRound());
  }
  #nextRound(): void {
    this.#cancelRound = undefined;
    this.#round++;
    if (this.#isStale) this.#replan();
    for (const path of this.#paths) path.endRound();
    this.#endTests();
    this.#tellAvoided();
    this.#tellStatus();
    for (const path of this.#suspects()) path.probe();
    if (this.#round % ROUNDS_PER_TURN === 1) for (const path of this.#takeTurn()) path.probe();
    if (this.#paths.length > 0 || this.#status || this.#tests.size > 0) this.#schedule();
  }
  #replan(): void {
    this.#isStale = false;
    const before = new Map(this.#paths.map((watched) => [watched.path.key, watched]));
    const planned = this.#options.plan();
    const keys = new Set(planned.map(({ key }) => key));
    const replaced = this.#paths.filter((watched) => isBroken(watched) && !keys.has(watched.path.key));
    // A broken path keeps its state when the peer gets a new key or address. Only answered probes prove a repair.
    const predecessorOf = (path: Path): WatchedPath | undefined =>
      replaced.find((old) => isNeeded(path) && old.path.peer.node_id === path.peer.node_id && before.has(old.path.key));
    this.#paths = planned.map((path) => {
      const watched =
        before.get(path.key) ??
        predecessorOf(path) ??
        new WatchedPath(path, this.#options.send, () => this.#endTests());
      before.delete(watched.path.key);
      watched.path = path;
      return watched;
    });
    for (const gone of before.values()) gone.cancel();
  }

  #suspects(): WatchedPath[] {
    const suspects = this.#paths.filter(({ state }) => isSuspect(state));
    if (suspects.length <= limits.network_paths_probed_max) return suspects;
    const tested = new Set([...this.#tests].flatMap(({ paths }) => paths));
    const byNeed = firstThose(suspects, ({ path }) => isNeeded(path));
    return firstThose(byNeed, (path) => tested.has(path)).slice(0, limits.network_paths_probed_max);
  }
  /**
   * Peers without a path use up a slot of the rotation too. So a node that all others need gets no more probes than it
   * sends.
   */
  #takeTurn(): WatchedPath[] {
    const places = Math.max(this.#paths.length, this.#options.peers());
    const count = Math.min(places, limits.network_paths_per_turn);
    return Array.from({ length: count }).flatMap(() => this.#paths[this.#turn++ % places] ?? []);
  }

  #endTests(): void {
    for (const test of this.#tests) {
      const isOpen = ({ state, path }: WatchedPath): boolean =>
        isSuspect(state) && resultOf(state, path.mtu) === undefined;
      if (this.#round < test.lastRound && test.paths.some(isOpen)) continue;
      this.#tests.delete(test);
      test.end();
    }
  }
  #tellAvoided(): void {
    const avoided = this.#paths.filter((one) => isBroken(one) && one.isConclusive).map(({ path }) => path);
    if (sameMessage(avoided, this.#avoided)) return;
    this.#avoided = avoided;
    this.#options.onAvoid(avoided);
  }
  #tellStatus(): void {
    const { clock, log, peers, onStatus } = this.#options;
    const status = statusOf(this.#paths);
    if (sameMessage(status, this.#status)) return;
    if (clock.monotonic() - this.#reportedAt < (1_000 * peers()) / limits.network_path_reports_per_second) return;
    if (status?.broken.length) log.warn({ paths: status.broken }, 'paths to other nodes are broken');
    else if (this.#status?.broken.length) log.info('no path to another node is broken any more');
    this.#reportedAt = clock.monotonic();
    this.#status = status;
    onStatus();
  }
}

const isBroken = ({ state, path }: WatchedPath): boolean => state.verdict === 'broken' && isNeeded(path);

function statusOf(paths: readonly WatchedPath[]): PathStatus | undefined {
  const broken = paths.filter(isBroken).slice(0, limits.network_paths_reported_max);
  const isDead = ({ state, isConclusive }: WatchedPath): boolean =>
    state.verdict === 'broken' && state.carried === 0 && isConclusive;
  const reaches_nobody = paths.some(isDead) && paths.every((one) => isDead(one) || one.state.verdict === 'unknown');
  return broken.length > 0 || reaches_nobody
    ? { broken: broken.map((one) => one.report()), reaches_nobody }
    : undefined;
}

const firstThose = <T>(items: readonly T[], isFirst: (item: T) => boolean): T[] =>
  items.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));

const rotated = <T>(items: readonly T[], by: number): T[] => [
  ...items.slice(by % items.length),
  ...items.slice(0, by % items.length),
];
