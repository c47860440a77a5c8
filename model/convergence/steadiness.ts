/**
 * Decides how long services must stay in their desired state before a command reports success. A busy machine reports a
 * container's exit late, so a container that exits immediately seems to run for a while. The time counts from the last
 * change of a task, so it has already elapsed after an update that monitored its tasks.
 */
import type { Clock } from '../../lib/clock.js';
import type { Observed } from './observed.js';

/** The minimum time. It also applies to a terminal state, because events may still be in flight. */
export const LEAST_MS = 500;
/**
 * The time grows with the slowest start, up to this limit: starts are also slow for other reasons, such as health
 * checks.
 */
const MOST_MS = 2_000;
/** The time after a failure, since a task that has just failed may fail again. */
const AFTER_FAILURE_MS = 5_000;

export class Steadiness {
  readonly #clock: Clock;
  readonly #serviceIds: readonly string[];
  readonly #endsEarly: boolean;
  /** When each task that is still starting was first seen starting, by id. */
  readonly #starting = new Map<string, number>();
  #slowestStart = 0;
  /** The ids of tasks that had failed before the wait began. They say nothing about the requested change. */
  #failedBefore: ReadonlySet<string> | undefined;
  #hasFailed = false;
  /** The last seen version of each service and state of each task, by id. */
  readonly #known = new Map<string, number | string>();
  #changedAt = -Infinity;

  constructor(clock: Clock, serviceIds: readonly string[], endsEarly = false) {
    this.#endsEarly = endsEarly;
    this.#clock = clock;
    this.#serviceIds = serviceIds;
  }

  /** Must be called with every observed state. */
  note(seen: Observed): void {
    if (!seen.synced) return;
    const tasks = this.#serviceIds.flatMap((id) => [...(seen.tasks.get(id)?.values() ?? [])]);
    const failed = tasks.filter(({ status }) => status.state === 'failed' || status.state === 'rejected');
    const before = (this.#failedBefore ??= new Set(failed.map(({ id }) => id)));
    this.#hasFailed ||= failed.some(({ id }) => !before.has(id));
    const now = this.#clock.monotonic();
    const noteChange = (id: string, value: number | string): void => {
      if (this.#known.get(id) !== value) this.#changedAt = now;
      this.#known.set(id, value);
    };
    for (const id of this.#serviceIds) noteChange(id, seen.services.get(id)?.spec_version.index ?? 0);
    for (const { id, status, desired_state } of tasks) {
      const state = status.state === 'running' && status.unconfirmed && !this.#endsEarly ? 'starting' : status.state;
      if (state !== 'shutdown') noteChange(id, state);
      const since = this.#starting.get(id);
      // An agent reports `starting` late or never, if the start is quick.
      const mayBeStarting = desired_state === 'running' && (state === 'assigned' || state === 'ready');
      if (state === 'starting' || mayBeStarting) this.#starting.set(id, since ?? now);
      else if (since !== undefined) {
        if (state === 'running') this.#slowestStart = Math.max(this.#slowestStart, now - since);
        this.#starting.delete(id);
      }
    }
  }

  /** Returns how much longer the state must stay stable. `hasLongRunningTasks`: some tasks should keep running. */
  holdMs(runs: boolean): number {
    const ofTasks = this.#hasFailed ? AFTER_FAILURE_MS : Math.min(Math.max(this.#slowestStart, LEAST_MS), MOST_MS);
    return Math.max(0, this.#changedAt + (runs ? ofTasks : LEAST_MS) - this.#clock.monotonic());
  }
}
