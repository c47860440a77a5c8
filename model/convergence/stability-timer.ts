/**
 * Decides how long services must stay in their desired state before a command reports success. Some wait is needed
 * because a busy machine reports a container's exit late, so a container that exits immediately seems to run for a
 * while. The wait counts from the last change of a task. So after an update that has already monitored its tasks,
 * nothing is left of it, and neither after a deploy that changes nothing.
 */
import { parseTime, type Clock } from '../../lib/clock.js';
import type { ObservedState } from './observed.js';

/** The minimum time. It also applies to a terminal state, because events may still be in flight. */
export const MIN_STABLE_MS = 500;
/**
 * The wait is as long as the slowest task start, since slow starts indicate a busy machine. It is capped at this limit,
 * because starts can also be slow for other reasons, such as health checks.
 */
const MAX_STABLE_MS = 2_000;
/** The time after a failure, since a task that has just failed may fail again. */
const STABLE_AFTER_FAILURE_MS = 5_000;

export class StabilityTimer {
  readonly #clock: Clock;
  readonly #serviceIds: readonly string[];
  /**
   * Whether a task counts as running once it has passed its node's early health check, although the engine has not
   * called it healthy yet (`unconfirmed`).
   */
  readonly #acceptsEarlyChecks: boolean;
  /** When each task that is still starting was first seen starting, by id. */
  readonly #startingSince = new Map<string, number>();
  #slowestStartMs = 0;
  /** The ids of tasks that had failed before the wait began. They say nothing about the requested change. */
  #failedBefore: ReadonlySet<string> | undefined;
  #hasFailed = false;
  /** The last seen version of each service and state of each task, by id. */
  readonly #lastSeen = new Map<string, number | string>();
  #changedAt = -Infinity;

  constructor(clock: Clock, serviceIds: readonly string[], acceptsEarlyChecks = false) {
    this.#acceptsEarlyChecks = acceptsEarlyChecks;
    this.#clock = clock;
    this.#serviceIds = serviceIds;
  }

  /** Must be called with every observed state. */
  observe(observed: ObservedState): void {
    if (!observed.synced) return;
    const tasks = this.#serviceIds.flatMap((id) => [...(observed.tasks.get(id)?.values() ?? [])]);
    const failed = tasks.filter(({ status }) => status.state === 'failed' || status.state === 'rejected');
    const failedBefore = (this.#failedBefore ??= new Set(failed.map(({ id }) => id)));
    this.#hasFailed ||= failed.some(({ id }) => !failedBefore.has(id));
    const now = this.#clock.monotonic();
    const isFirst = this.#lastSeen.size === 0;
    const recordValue = (id: string, value: number | string, updatedAt = ''): void => {
      // How long a task took to start before the wait began is unknown, so it gets the longest wait.
      const age = isFirst ? parseTime(observed.syncedAt ?? '') - parseTime(updatedAt) : NaN;
      const elapsed = Math.max(0, age - (MAX_STABLE_MS - MIN_STABLE_MS)) || 0;
      if (this.#lastSeen.get(id) !== value) this.#changedAt = Math.max(this.#changedAt, now - elapsed);
      this.#lastSeen.set(id, value);
    };
    for (const id of this.#serviceIds) {
      const service = observed.services.get(id);
      recordValue(id, service?.spec_version.index ?? 0, service?.updated_at);
    }
    for (const { id, status, desired_state, updated_at } of tasks) {
      const state =
        status.state === 'running' && status.unconfirmed && !this.#acceptsEarlyChecks ? 'starting' : status.state;
      if (state !== 'shutdown') recordValue(id, state, updated_at);
      const since = this.#startingSince.get(id);
      // If a start is quick, an agent reports `starting` late or never. So the states before it count as starting too.
      const mayBeStarting = desired_state === 'running' && (state === 'assigned' || state === 'ready');
      if (state === 'starting' || mayBeStarting) this.#startingSince.set(id, since ?? now);
      else if (since !== undefined) {
        if (state === 'running') this.#slowestStartMs = Math.max(this.#slowestStartMs, now - since);
        this.#startingSince.delete(id);
      }
    }
  }

  /** Returns how much longer the state must stay stable. `hasLongRunningTasks`: some tasks should keep running. */
  getRemainingMs(hasLongRunningTasks: boolean): number {
    const requiredMs = this.#hasFailed
      ? STABLE_AFTER_FAILURE_MS
      : Math.min(Math.max(this.#slowestStartMs, MIN_STABLE_MS), MAX_STABLE_MS);
    return Math.max(0, this.#changedAt + (hasLongRunningTasks ? requiredMs : MIN_STABLE_MS) - this.#clock.monotonic());
  }
}
