/** The nodes that are not down but have no session, and how long each may stay away. */
import { nanosToMillis, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { StoreView } from '../../store/types.js';
import { Liveness } from '../sessions/liveness.js';
import { connectPatience, graceOf, heartbeatPeriod, queueTime, SEARCH_PERIODS } from '../sessions/timing.js';
import { Brake } from './brake.js';

/**
 * A node that has lost its manager gets more time, since it must find another. Its agent notices the loss within 2.5
 * periods (agent/answers.ts), or is sent away within SEARCH_PERIODS. It waits for `returnWithin`, and then spends one
 * `connectPatience` on each other manager that is gone too, or cut off from the leader (at most three of seven, or there
 * is no leader).
 */
const SEARCH_MIN: Millis = 4_000;
const MANAGERS_GONE = 3;
/** Time that a daemon may take to restart on a small or busy host. Its containers keep running meanwhile. */
const RESTART: Millis = 15_000;
/** A user may shorten a node's `down_after` while it is away. */
const LOOK_AGAIN: Millis = 1_000;

export interface AbsencesOptions {
  view: StoreView;
  clock: Clock;
  log: Log;
  /** Returns by how much the managers are late at present, beyond the usual delay. */
  delay: () => Millis;
  /** Counts the sessions, and those of them that have missed heartbeats. */
  sessions: () => { open: number; late: number };
  /** Called when a node no longer searches for a manager: it has a session, or is down or removed. */
  onSearchOver: (nodeId: string) => void;
  /** Called when a node would be down, but for its `down_after`. */
  onUnreachable: (nodeId: string) => void;
  onDown: (nodeId: string) => void;
}

/** What the node has said about its absence: nothing, that its daemon restarts, or why it will be down. */
export type Excuse = 'none' | 'returns' | 'stays away';

export class Absences {
  readonly #options: AbsencesOptions;
  readonly #liveness: Liveness;
  readonly #brake: Brake;
  readonly #unexplained = new Set<string>();
  /** When each absent node was last heard, unless it has said that it stays away. */
  readonly #heardAt = new Map<string, Millis>();
  /** Watches the nodes that only their `down_after` keeps from being down. */
  readonly #tolerated = new Map<string, Cancel>();
  /** Since when nodes search for a manager. */
  readonly #searching = new Map<string, Millis>();
  /** When the last of these has found one. */
  #arrivedAt = -Infinity;

  constructor(options: AbsencesOptions) {
    const { clock } = options;
    this.#options = options;
    this.#liveness = new Liveness({ clock, expired: (nodeId) => this.#expired(nodeId) });
    this.#brake = new Brake({ ...options, onDown: (nodeId) => this.#down(nodeId) });
  }

  /** The nodes that may work, with networks as they were when they lost their manager. */
  get searching(): ReadonlyMap<string, unknown> {
    return this.#searching;
  }

  /** The node's session has ended. `silentFor`: how long it was silent before that. */
  left(nodeId: string, excuse: Excuse, silentFor: Millis): void {
    this.#expect(nodeId, excuse, this.grace - silentFor, silentFor);
  }
  /**
   * The node has lost its manager, or this leader is new. If the node is a manager that is silent in raft too, it gets
   * no more time than any other. It is usually the one that was lost.
   */
  lostManager(nodeId: string, excuse: Excuse, silentFor: Millis): void {
    const { view, clock } = this.#options;
    if (excuse === 'none') this.#searching.set(nodeId, clock.monotonic());
    const isWorker = excuse === 'none' && !view.nodes.get(nodeId)?.manager_status;
    this.#expect(nodeId, excuse, isWorker ? this.#searchTime : this.grace - silentFor, silentFor);
  }
  /** Declares the node down again after a while, because that could not be stored. */
  retry(nodeId: string): void {
    this.#expect(nodeId, 'stays away', heartbeatPeriod(this.#options.view));
  }
  arrived(nodeId: string): void {
    if (this.#searching.has(nodeId)) this.#arrivedAt = this.#options.clock.monotonic();
    this.forget(nodeId);
  }
  forget(nodeId: string): void {
    this.#liveness.forget(nodeId);
    this.#brake.forget(nodeId);
    this.#unexplained.delete(nodeId);
    this.#heardAt.delete(nodeId);
    this.#tolerated.get(nodeId)?.();
    this.#tolerated.delete(nodeId);
    if (this.#searching.delete(nodeId)) this.#options.onSearchOver(nodeId);
  }
  clear(): void {
    this.#liveness.clear();
    this.#brake.clear();
    for (const cancel of this.#tolerated.values()) cancel();
  }

  /** How long a node may be silent. */
  get grace(): Millis {
    const { view, delay } = this.#options;
    return graceOf(heartbeatPeriod(view), delay());
  }
  get #searchTime(): Millis {
    const { view, delay } = this.#options;
    const noticing = Math.max(SEARCH_PERIODS * heartbeatPeriod(view), SEARCH_MIN);
    return noticing + MANAGERS_GONE * connectPatience(view) + 4 * delay();
  }

  #expect(nodeId: string, excuse: Excuse, within: Millis, silentFor: Millis = 0): void {
    if (excuse !== 'stays away') this.#heardAt.set(nodeId, this.#options.clock.monotonic() - silentFor);
    if (excuse === 'none') this.#unexplained.add(nodeId);
    const wait = excuse === 'returns' ? RESTART + within : within;
    if (wait > 0) this.#liveness.watch(nodeId, wait);
    else this.#expired(nodeId);
  }
  /** Nobody who searches is given up while others still arrive: the managers may be slow to take them all. */
  #expired(nodeId: string): void {
    const { view, clock, delay } = this.#options;
    const since = this.#searching.get(nodeId);
    const isSilentInRaft = view.nodes.get(nodeId)?.manager_status?.reachability === 'unreachable';
    if (isSilentInRaft || !this.#unexplained.has(nodeId)) return this.#down(nodeId);
    if (since !== undefined) {
      const due = Math.max(since + this.#searchTime, this.#arrivedAt + this.grace) + queueTime(view, delay());
      const rest = due - clock.monotonic();
      if (rest > 0) return this.#liveness.watch(nodeId, rest);
    }
    const { open, late } = this.#options.sessions();
    const absent = this.#unexplained.size;
    // Nodes that search for a manager cast no doubt on the silence of one that had a manager.
    const missing = late + absent - (since === undefined ? this.#searching.size : 0);
    this.#brake.overdue(nodeId, { nodes: open + absent, missing });
  }
  /** The time that all nodes get is over. Nothing waits for this one any more, even if it may keep its tasks. */
  #down(nodeId: string, heardAt = this.#heardAt.get(nodeId) ?? -Infinity): void {
    const { view, clock, onDown, onUnreachable } = this.#options;
    const node = view.nodes.get(nodeId);
    const wasTolerated = this.#tolerated.has(nodeId);
    this.forget(nodeId);
    const rest = heardAt + nanosToMillis(node?.spec.down_after ?? 0) - clock.monotonic();
    if (rest <= 0 || node?.status.state !== 'ready') return onDown(nodeId);
    this.#tolerated.set(
      nodeId,
      clock.after(LOOK_AGAIN, () => this.#down(nodeId, heardAt)),
    );
    if (!wasTolerated) onUnreachable(nodeId);
  }
}
