/**
 * Spreads the agents' sessions (their connections to the cluster) over the managers. Left alone, agents stay with the
 * manager through which they joined, and do not return to a manager that was down. So the leader moves some agents from
 * the manager with the most sessions to the one with the fewest.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { isReaderNode } from '../../../model/node/readers.js';
import type { StoreView } from '../../store/types.js';
import { findManagerAddr } from '../members/addresses.js';
import type { SessionRelay, RegisteredSession } from './session-registry.js';

/**
 * Sessions are moved only if the difference between two managers exceeds both this number and this share of the busier
 * manager's sessions. When a manager is lost, its agents choose another at random, which rarely causes such a
 * difference.
 */
const SESSION_DIFFERENCE_MIN = 20;
const DIFFERENCE_SHARE_MIN = 0.2;
const MOVES_PER_ROUND_MAX = 50;
const ROUND_INTERVAL: Millis = 1_000;
/**
 * Only managers whose stream to the leader has been open this long take part. A manager that fails to follow the leader
 * loses its stream sooner.
 */
const LINK_AGE_MIN: Millis = 5_000;
/** A node is not moved again within this time, since a node that cannot reach the other manager comes back. */
const NODE_COOLDOWN: Millis = 600_000;

export interface SessionMove {
  session: RegisteredSession;
  /** host:port of a manager. */
  to: string;
}

export class SessionBalancer {
  readonly #view: StoreView;
  readonly #clock: Clock;
  readonly #movedAt = new Map<string, Millis>();
  #lastRoundAt = -Infinity;

  constructor(view: StoreView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  /**
   * Returns the sessions to move now, and counts them as moved. Each relay is a manager with the sessions that it
   * forwards to the leader.
   */
  planMoves(relays: Iterable<SessionRelay>): SessionMove[] {
    const now = this.#clock.monotonic();
    if (now - this.#lastRoundAt < ROUND_INTERVAL) return [];
    this.#lastRoundAt = now;
    const stableManagers = [...relays]
      .filter(({ since }) => now - since >= LINK_AGE_MIN)
      .sort((a, b) => a.sessions.size - b.sessions.size);
    const [fewest, most] = [stableManagers[0], stableManagers.at(-1)];
    if (!fewest || !most) return [];
    const difference = most.sessions.size - fewest.sessions.size;
    if (difference <= Math.max(SESSION_DIFFERENCE_MIN, DIFFERENCE_SHARE_MIN * most.sessions.size)) return [];
    const to = findManagerAddr(this.#view, fewest.managerId);
    if (to === undefined) return [];
    for (const [nodeId, at] of this.#movedAt) if (now - at >= NODE_COOLDOWN) this.#movedAt.delete(nodeId);
    const mean = stableManagers.reduce((sum, { sessions }) => sum + sessions.size, 0) / stableManagers.length;
    const count = Math.min(MOVES_PER_ROUND_MAX, most.sessions.size - mean, mean - fewest.sessions.size);
    const sessions = [...most.sessions].filter(({ nodeId }) => this.#mayMove(nodeId)).slice(0, Math.ceil(count));
    for (const { nodeId } of sessions) this.#movedAt.set(nodeId, now);
    return sessions.map((session) => ({ session, to }));
  }

  /**
   * Whether the node's session may be moved. These nodes stay where they are:
   * - managers;
   * - "reader nodes" (workers that may read the cluster's API), since their API calls would end with the session.
   */
  #mayMove(nodeId: string): boolean {
    const node = this.#view.nodes.get(nodeId);
    return node !== undefined && !node.manager_status && !isReaderNode(node) && !this.#movedAt.has(nodeId);
  }
}
