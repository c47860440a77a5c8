/** Computes the number of replicas for a load. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { withinBounds } from '../../../model/service/replica-limits.js';
import type { Autoscale } from '../../../proto/gen/swarm/v1/Autoscale.js';

export interface Load {
  /** Sum of the measured tasks' usage, each in percent of its limit. */
  used: number;
  /** Number of measured tasks. The others have just started, or their node does not answer. */
  measured: number;
}

/** Smaller differences are normal variations, and each change of the scale has a cost too. */
const TOLERANCE = 0.1;
/** Limits growth in one step, since one measurement may show a short peak. */
const GROWTH = 2;
/**
 * For this long, fewer replicas must have been enough before tasks are removed. Load often returns, and starting a task
 * takes longer than stopping one.
 */
export const QUIET: Millis = 300_000;

/**
 * Unmeasured tasks count as idle if the service may have to grow, and as busy if it may shrink, so that a guess never
 * causes a change.
 */
export function replicasFor({ used, measured }: Load, replicas: number, autoscale: Autoscale): number {
  const { cpu_percent: target } = autoscale;
  const needed = used / target;
  const unknown = Math.max(0, replicas - measured);
  if (needed > (1 + TOLERANCE) * replicas)
    return withinBounds(Math.min(Math.ceil(needed), GROWTH * replicas), autoscale);
  if (needed + unknown < (1 - TOLERANCE) * replicas) return withinBounds(Math.ceil(needed + unknown), autoscale);
  return replicas;
}

/** The numbers of replicas that one service's load recently needed. */
export class Recent {
  #looks: { at: Millis; replicas: number }[] = [];
  /** The result of the last measurement. */
  #chosen: number | undefined;

  /**
   * Records the number that the load needs at this time, and returns the number to use. Growth applies at once. The
   * number falls only after fewer replicas were enough for QUIET. A number that this object has not chosen, but a user
   * or an earlier leader, counts as needed.
   */
  settle(wanted: number, present: number, now: Millis): number {
    const replicas = present === this.#chosen ? wanted : Math.max(wanted, present);
    this.#looks = [...this.#looks.filter(({ at }) => at > now - QUIET), { at: now, replicas }];
    this.#chosen =
      wanted >= present ? wanted : Math.min(present, Math.max(...this.#looks.map((look) => look.replicas)));
    return this.#chosen;
  }
}
