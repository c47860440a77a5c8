/**
 * Decides how long services must stay in the requested state before a command reports success. On a busy machine, the
 * end of a container is reported late, so a container that exits at once seems to run for a while. The time counts from
 * the last change of a task, so nothing is left of it after an update that has watched its tasks.
 */
import type { Clock } from '../../lib/clock.js';
import type { Observed } from './observed.js';

/** Also applies to a final state, because events may still be on their way. */
export const LEAST_MS = 500;
/** Starts also take long for other reasons, such as health checks. */
const MOST_MS = 2_000;
/** A task that has just failed may fail again. */
const AFTER_FAILURE_MS = 5_000;

export class Steadiness {
  readonly #clock: Clock;
  readonly #serviceIds: readonly string[];
  readonly #endsEarly: boolean;
  /** Tasks that are starting, with the time when they began. */
  readonly #starting = new Map<string, number>();
  #slowestStart = 0;
  /** Tasks that had failed before the wait began. They say nothing about the requested change. */
  #failedBefore: ReadonlySet<string> | undefined;
  #hasFailed = false;
  /** By the ids of services and tasks: the version or the state that each had last. */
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

  /** Returns how much longer the state must hold. `runs`: it has tasks that should keep running. */
  holdMs(runs: boolean): number {
    const ofTasks = this.#hasFailed ? AFTER_FAILURE_MS : Math.min(Math.max(this.#slowestStart, LEAST_MS), MOST_MS);
    return Math.max(0, this.#changedAt + (runs ? ofTasks : LEAST_MS) - this.#clock.monotonic());
  }
}
