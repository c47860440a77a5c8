/**
 * Limits the rate at which nodes are evicted (marked down, so that their tasks are replaced). The more nodes are silent
 * (send no heartbeats) at once, the more likely the fault is with the managers or their network. Replacing their tasks
 * would then start them twice, and add to the load.
 */
import type { Millis } from '../../../lib/clock.js';
import { isMajoritySilent } from '../../../model/node/suspicion.js';

/** Counts only nodes that are not down. */
export interface SilenceCounts {
  nodes: number;
  silent: number;
}

export interface EvictionRequest extends SilenceCounts {
  /** The node's host answers network probes, although its daemon sends no heartbeats. */
  isHostUp: boolean;
  /** How long ago the failure detector declared the node failed. */
  overdue: Millis;
}

/**
 * "Many" nodes are silent if they exceed this share, and are at least this number. The share is below a fifth, so that
 * losing one of five managers, and with it the heartbeats of a fifth of the nodes, counts as many.
 */
const MANY_SILENT_THRESHOLD = { share: 0.15, nodes: 5 };
/** If many are silent, each gets this much more time to return. */
const MANY_SILENT_EXTRA_WAIT: Millis = 10_000;
/**
 * The share of all nodes that may be evicted per second, among nodes whose hosts do not answer probes. `many` applies
 * while many nodes are silent, and `most` while a majority is.
 */
const EVICTION_RATES = { many: 0.02, most: 0.002 };
/**
 * The longest time between two evictions. It is also the fixed time between two evictions of nodes whose hosts answer
 * probes.
 */
const EVICTION_INTERVAL_MAX: Millis = 10_000;

const areManySilent = ({ nodes, silent }: SilenceCounts): boolean =>
  silent >= MANY_SILENT_THRESHOLD.nodes && silent > MANY_SILENT_THRESHOLD.share * nodes;

/**
 * Returns the time that must have passed since the last eviction of a node with the same `isHostUp`. Infinity: the node
 * is not evicted.
 */
export function computeEvictionInterval(counts: SilenceCounts, isHostUp: boolean): Millis {
  const isMajority = isMajoritySilent(counts);
  if (isHostUp) return isMajority ? Infinity : EVICTION_INTERVAL_MAX;
  if (!isMajority && !areManySilent(counts)) return 0;
  return Math.min(EVICTION_INTERVAL_MAX, 1_000 / (counts.nodes * EVICTION_RATES[isMajority ? 'most' : 'many']));
}

export class EvictionLimiter {
  readonly #tick: Millis;
  /** Separate for hosts that answer and dead hosts, so that a hung daemon never delays the eviction of a dead host. */
  readonly #lastEvictionAt = { answering: -Infinity, dead: -Infinity };

  /**
   * `tick`: the interval at which the caller calls `tryEvict`. The rate is kept even if a call is late by up to that
   * time.
   */
  constructor(tick: Millis) {
    this.#tick = tick;
  }

  /** Returns whether the node may be evicted now, and if so, counts it as evicted. */
  tryEvict(request: EvictionRequest, now: Millis): boolean {
    if (areManySilent(request) && request.overdue < MANY_SILENT_EXTRA_WAIT) return false;
    const kind = request.isHostUp ? 'answering' : 'dead';
    const interval = computeEvictionInterval(request, request.isHostUp);
    const due = this.#lastEvictionAt[kind] + interval;
    if (interval === Infinity || due > now) return false;
    this.#lastEvictionAt[kind] = now - due < this.#tick ? due : now;
    return true;
  }
}
