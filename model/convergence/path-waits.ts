/**
 * Tracks tasks that wait because a host path (the source of a bind mount) is missing, or because starting would put
 * their data at risk. Only a user can end such a wait, so CLI commands that wait for these tasks give up after a grace
 * period.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Task } from '../../proto/types.js';
import { isHeldForData, getTaskReason } from '../reasons.js';
import { isDesiredToRun } from '../task/state.js';

export interface HostPathWait {
  /** The task's status message, which says what it waits for. */
  err: string;
  /**
   * The rest of the grace period. That period is needed because the user may just have created the host path, which the
   * leader notices only when it next asks the nodes.
   */
  leftMs: Millis;
}

export class HostPathWaitTracker {
  readonly #clock: Clock;
  /** When each task was first seen waiting, by task id. */
  readonly #waitingSince = new Map<string, Millis>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns the longest wait among the tasks of a service. Must be called each time the tasks are observed, since it
   * records when each wait began.
   */
  findLongestWait(tasks: readonly Task[]): HostPathWait | undefined {
    const now = this.#clock.monotonic();
    const waits = tasks.flatMap((task) => {
      const { id, status } = task;
      if (!isDesiredToRun(task) || (getTaskReason(status) !== 'awaits_path' && !isHeldForData(status))) {
        this.#waitingSince.delete(id);
        return [];
      }
      const since = this.#waitingSince.getOrInsert(id, now);
      return { err: status.err, leftMs: Math.max(0, since + limits.host_path_patience_ms - now) };
    });
    return waits.sort((a, b) => a.leftMs - b.leftMs)[0];
  }
}
