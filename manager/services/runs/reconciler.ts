/**
 * The leader's loop that passes one-off tasks to the scheduler, and ends them when they cannot continue. A user starts
 * such a task (a "run") with `swarm run`, and only such a task has the field `run`. The user's command holds a lease on
 * the task, which it renews while it is connected.
 *
 * - Owns: the expiry of each run's lease.
 * - Watches: the tasks of runs; services, nodes and volumes while there are runs.
 * - Writes: the transition from `new` to `pending`; `desired_state` and the reason for it.
 * - Never: starts or replaces a task, or deletes one (the task reaper does).
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { advanceRun } from './decide.js';

/** The loop's keys are task ids. */
export class RunReconciler extends KeyedLoop {
  readonly name = 'runs';
  /** `until` is in monotonic time, so the managers' clocks need not agree. */
  readonly #leases = new Map<string, { renewedAt: string; until: Millis }>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#leases.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store, clock } = this.options;
    const stored = store.view.tasks.get(id);
    if (!stored?.run || stored.desired_state === 'remove') return void this.#leases.delete(id);
    const { renewed_at: renewedAt } = stored.run;
    const lease = this.#leases.get(id);
    const until = lease?.renewedAt === renewedAt ? lease.until : clock.monotonic() + limits.run_lease_ms;
    this.#leases.set(id, { renewedAt, until });
    await store.update((view) => {
      const task = view.tasks.get(id);
      const isAbandoned = task?.run?.renewed_at === renewedAt && clock.monotonic() >= until;
      const object = task && advanceRun(task, view, isAbandoned);
      return object ? [{ action: 'update', kind: 'task', object }] : [];
    });
    this.enqueueAfter(id, Math.max(0, until - clock.monotonic()));
  }

  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.tasks.values(), ({ id, run }) => run && this.enqueue(id));
  }
  protected readonly watches: StoreEventHandlers = {
    task: ({ object }) => object.run && this.enqueue(object.id),
    service: ({ action }) => action === 'remove' && this.#enqueueAllRuns(),
    node: () => this.#enqueueAllRuns(),
    volume: () => this.#enqueueAllRuns(),
  };
  #enqueueAllRuns(): void {
    for (const id of this.#leases.keys()) this.enqueue(id);
  }
}
