/**
 * The task reaper: deletes task objects that are no longer needed.
 *
 * - Owns: the deletion of every task object.
 * - Watches: tasks that are created or are no longer desired to run, removed nodes, updates that end, the cluster's
 *   history limit.
 * - Writes: removals of tasks, for many slots in one transaction.
 * - Never: deletes a task that is desired to run, or may still have a container on an existing node; changes a task.
 */
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { isUpdateUnfinished } from './update-evidence.js';
import { findTasksToReap, toSlotKey, toSlotRef, type SlotRef } from './reap.js';

const SLOTS_PER_BATCH = 200;
/** The loop's work queue has only this one key. The slots to examine are collected in `#dirtySlots`. */
const ONLY_KEY = 'dirty slots';

export class TaskReaper extends KeyedLoop {
  readonly name = 'task-reaper';
  readonly #dirtySlots = new Map<string, SlotRef>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#dirtySlots.clear();
  }

  /** Handles many slots in one transaction, since the tasks of a large service terminate together. */
  protected async reconcile(): Promise<void> {
    const batch: SlotRef[] = [];
    for (const [key, ref] of this.#dirtySlots) {
      this.#dirtySlots.delete(key);
      if (batch.push(ref) === SLOTS_PER_BATCH) break;
    }
    let hasMore = false;
    try {
      await this.options.store.update((view) => {
        const removals = batch.flatMap((ref) => findTasksToReap(view, ref)).map(toRemoval);
        const changes = fitTransaction(removals);
        hasMore = changes.length < removals.length;
        return changes;
      });
    } catch (error) {
      this.#markDirty(batch); // the loop retries with a backoff
      throw error;
    }
    if (hasMore) this.#markDirty(batch);
    if (this.#dirtySlots.size > 0) this.enqueue(ONLY_KEY);
  }

  protected readonly watches: StoreEventHandlers = {
    task: ({ action, object }) => {
      if (action === 'create' || (action === 'update' && !isDesiredToRun(object))) this.#enqueueTask(object);
    },
    node: ({ action, object }) => {
      if (action === 'remove')
        for (const task of this.options.store.view.tasks.byNode(object.id)) this.#enqueueTask(task);
    },
    cluster: (event) => {
      if (event.action === 'update' && getRetentionLimit(event.old) !== getRetentionLimit(event.object))
        this.enqueueAll();
    },
    // The removal of a service needs no handling here, since each of its tasks gets its own event.
    service: (event) => {
      if (event.action === 'update' && isUpdateUnfinished(event.old) && !isUpdateUnfinished(event.object))
        for (const task of this.options.store.view.tasks.byService(event.object.id)) this.#enqueueTask(task);
    },
  };
  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.tasks.values(), (task) => this.#enqueueTask(task));
  }
  #enqueueTask(task: Task): void {
    this.#markDirty([toSlotRef(task)]);
    this.enqueue(ONLY_KEY);
  }
  #markDirty(refs: readonly SlotRef[]): void {
    for (const ref of refs) this.#dirtySlots.set(toSlotKey(ref), ref);
  }
}

const toRemoval = (object: Task): StoreChange => ({ action: 'remove', kind: 'task', object });

const getRetentionLimit = (cluster: { spec: { task_history_retention_limit?: number } }): number | undefined =>
  cluster.spec.task_history_retention_limit;
