/**
 * The task reaper: deletes task objects that are no longer needed.
 *
 * - Owns: the deletion of every task object.
 * - Watches: tasks that are created or are no longer desired to run, removed nodes, updates that end, the cluster's
 *   history limit.
 * - Writes: removals of tasks, for many slots in one transaction.
 * - Never: deletes a task that is desired to run, or may still have a container on an existing node; changes a task.
 */
import { isWanted } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { isUnfinished } from './evidence.js';
import { reap, slotKey, slotRef, type SlotRef } from './reap.js';

const SLOTS_AT_ONCE = 200;
const DIRTY = 'dirty slots';

export class TaskReaper extends KeyedLoop {
  readonly name = 'task-reaper';
  readonly #dirty = new Map<string, SlotRef>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#dirty.clear();
  }

  /** Handles many slots in one transaction, since the tasks of a large service terminate together. */
  protected async reconcile(): Promise<void> {
    const batch: SlotRef[] = [];
    for (const [key, ref] of this.#dirty) {
      this.#dirty.delete(key);
      if (batch.push(ref) === SLOTS_AT_ONCE) break;
    }
    let left = false;
    try {
      await this.options.store.update((view) => {
        const wanted = batch.flatMap((ref) => reap(view, ref)).map(removal);
        const changes = fitTransaction(wanted);
        left = changes.length < wanted.length;
        return changes;
      });
    } catch (error) {
      this.#note(batch); // the loop retries with a backoff
      throw error;
    }
    if (left) this.#note(batch);
    if (this.#dirty.size > 0) this.enqueue(DIRTY);
  }

  protected readonly watches: Watches = {
    task: ({ action, object }) => {
      if (action === 'create' || (action === 'update' && !isWanted(object))) this.#enqueueTask(object);
    },
    node: ({ action, object }) => {
      if (action === 'remove')
        for (const task of this.options.store.view.tasks.byNode(object.id)) this.#enqueueTask(task);
    },
    cluster: (event) => {
      if (event.action === 'update' && historyOf(event.old) !== historyOf(event.object)) this.enqueueAll();
    },
    // The removal of a service needs no handling here, since each of its tasks gets its own event.
    service: (event) => {
      if (event.action === 'update' && isUnfinished(event.old) && !isUnfinished(event.object))
        for (const task of this.options.store.view.tasks.byService(event.object.id)) this.#enqueueTask(task);
    },
  };
  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.tasks.values(), (task) => this.#enqueueTask(task));
  }
  #enqueueTask(task: Task): void {
    this.#note([slotRef(task)]);
    this.enqueue(DIRTY);
  }
  #note(refs: readonly SlotRef[]): void {
    for (const ref of refs) this.#dirty.set(slotKey(ref), ref);
  }
}

const removal = (object: Task): StoreChange => ({ action: 'remove', kind: 'task', object });

const historyOf = (cluster: { spec: { task_history_retention_limit?: number } }): number | undefined =>
  cluster.spec.task_history_retention_limit;
