/**
 * Ends the draining of replaced tasks: at their time limit, and as soon as anything needs them gone.
 *
 * - Owns: `Task.draining.has_ended`. The dispatcher begins a draining, when a proxy reports long requests.
 * - Watches: while a task is draining, all that manager/rules/placement/draining.ts reads.
 * - Never: stops a task. Its proxies end its requests, and its manager then sends the order that it has held back.
 */
import type { Millis } from '../../../lib/clock.js';
import { isDraining } from '../../../model/route/drain.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { commitFirstBatch } from '../../loops/commit-batches.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { computeDrainingDeadline, endDraining } from '../../rules/placement/draining.js';
import { isUnschedulable } from '../../rules/tasks/task.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/** One pass examines all draining tasks, since they are few, and a task of any service may need their resources. */
const ONLY_KEY = 'draining tasks';
const MIN_INTERVAL: Millis = 500;

const isUnplaced = (task: Task): boolean => isDesiredToRun(task) && !task.prepared_ahead && isUnschedulable(task);

export class DrainingLimiter extends KeyedLoop {
  readonly name = 'draining-limiter';
  protected override readonly minInterval = MIN_INTERVAL;
  readonly #drainingIds = new Set<string>();
  readonly #unplacedIds = new Set<string>();

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    await commitFirstBatch(store, (view) => {
      const moment = { view, now: clock.now() };
      const unplaced = this.#listTasks(this.#unplacedIds, isUnplaced);
      return this.#listTasks(this.#drainingIds, isDraining).flatMap((task): StoreChange[] => {
        const object = endDraining(task, moment, unplaced);
        if (object) return [{ action: 'update', kind: 'task', object }];
        this.enqueueAfter(ONLY_KEY, computeDrainingDeadline(task, moment) - moment.now);
        return [];
      });
    });
  }
  protected enqueueAll(): void {
    this.#drainingIds.clear();
    this.#unplacedIds.clear();
    this.enqueueEach(this.options.store.view.tasks.values(), ({ id }) => this.#trackTask(id));
  }
  protected readonly watches: StoreEventHandlers = {
    task: ({ object }) => this.#trackTask(object.id),
    service: () => this.#enqueueIfNeeded(),
    node: () => this.#enqueueIfNeeded(),
    volume: () => this.#enqueueIfNeeded(),
    network: () => this.#enqueueIfNeeded(),
    cluster: () => this.#enqueueIfNeeded(),
  };

  #trackTask(id: string): void {
    const task = this.options.store.view.tasks.get(id);
    if (task && isDraining(task)) this.#drainingIds.add(id);
    else this.#drainingIds.delete(id);
    if (task && isUnplaced(task)) this.#unplacedIds.add(id);
    else this.#unplacedIds.delete(id);
    this.#enqueueIfNeeded();
  }
  #enqueueIfNeeded(): void {
    if (this.#drainingIds.size > 0) this.enqueue(ONLY_KEY);
  }
  #listTasks(ids: ReadonlySet<string>, isCurrent: (task: Task) => boolean): Task[] {
    return [...ids].flatMap((id) => this.options.store.view.tasks.get(id) ?? []).filter(isCurrent);
  }
}
