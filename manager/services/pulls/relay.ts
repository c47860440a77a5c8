/**
 * The leader's loop that copies an image from other nodes to a node whose pull from the registry has failed. A task
 * with `expects_image` waits for such a copy instead of failing. The loop's keys are node ids.
 *
 * - Watches: tasks whose status has the reason `awaits_image`.
 * - Writes: clears `Task.expects_image` if no copy is possible, so that the node rejects the task.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { ImageSources } from './sources.js';

/** After a copy, the node is checked again: an image prune may remove the copy before the task has a container. */
const RECHECK_INTERVAL: Millis = 30_000;

const isAwaitingImage = (task: Task | undefined): task is Task =>
  task !== undefined && task.expects_image && isDesiredToRun(task) && getTaskReason(task.status) === 'awaits_image';

export class PullRelay extends KeyedLoop<LoopOptions & { sources: ImageSources }> {
  readonly name = 'pull-relay';
  protected override readonly concurrency = limits.image_copies_max;

  protected enqueueAll(): void {
    this.enqueueEach(
      this.options.store.view.tasks.values(),
      (task) => isAwaitingImage(task) && this.enqueue(task.node_id),
    );
  }
  protected readonly watches: StoreEventHandlers = {
    task: ({ object }) => isAwaitingImage(object) && this.enqueue(object.node_id),
  };

  protected async reconcile(nodeId: string): Promise<void> {
    const { store, sources } = this.options;
    const waiting = [...store.view.tasks.byNode(nodeId)].filter(isAwaitingImage);
    const tasksByServiceAndImage = Map.groupBy(
      waiting,
      ({ service_id, spec }) => `${service_id} ${spec.container_spec.image}`,
    );
    for (const tasks of tasksByServiceAndImage.values()) {
      const task = tasks.map(({ id }) => store.view.tasks.get(id)).find(isAwaitingImage);
      if (!task) continue;
      if (await this.jobs.run((signal) => sources.copy(task, nodeId, signal)))
        this.enqueueAfter(nodeId, RECHECK_INTERVAL);
      else await this.#endWaits(tasks);
    }
  }

  #endWaits(tasks: readonly Task[]): Promise<void> {
    return commitBatches(this.options.store, tasks, (view, batch) =>
      batch
        .map(({ id }) => view.tasks.get(id))
        .filter(isAwaitingImage)
        .map((task): StoreChange => ({ action: 'update', kind: 'task', object: { ...task, expects_image: false } })),
    );
  }
}
