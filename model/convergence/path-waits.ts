/**
 * Tracks tasks that wait because the source of a bind mount is missing, or because starting would put their data at
 * risk. Only a user can end such a wait, so commands give up after a grace period.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Task } from '../../proto/types.js';
import { isHeldForData, getTaskReason } from '../reasons.js';
import { isDesiredToRun } from '../task/state.js';

export interface PathWait {
  err: string;
  /** The rest of the grace period. The user may just have created the path, and the leader must ask the nodes first. */
  leftMs: Millis;
}

export class PathWaitTracker {
  readonly #clock: Clock;
  /** When each task was first seen waiting, by task id. */
  readonly #waitingSince = new Map<string, Millis>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the longest wait among the tasks of a service. Must be called with every observed state. */
  findLongestWait(tasks: readonly Task[]): PathWait | undefined {
    const now = this.#clock.monotonic();
    const waits = tasks.flatMap((task) => {
      const { id, status } = task;
      if (!isDesiredToRun(task) || (getTaskReason(status) !== 'awaits_path' && !isHeldForData(status))) {
        this.#waitingSince.delete(id);
        return [];
      }
      const since = this.#waitingSince.get(id) ?? now;
      this.#waitingSince.set(id, since);
      return { err: status.err, leftMs: Math.max(0, since + limits.host_path_patience_ms - now) };
    });
    return waits.sort((a, b) => a.leftMs - b.leftMs)[0];
  }
}
