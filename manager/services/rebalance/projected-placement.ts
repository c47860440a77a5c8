import { must } from '../../../lib/assert.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { isSchedulable } from '../../../model/node/schedulable.js';
import { listTaskVolumes } from '../../../model/service/local-volumes.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { hasOnlyCopiedVolumes } from '../../../model/volume/binding.js';
import type { Service, Task } from '../../../proto/types.js';
import { NodeInfo } from '../../rules/placement/node-info.js';
import { listTmpfsPeers } from '../../rules/placement/tmpfs-group.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { isTaskOutdated } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';

/**
 * The nodes and their reserved resources as they will be when all requested moves are complete, for planning a
 * rebalance (moving tasks to even out the nodes' load). The resources of a moved task on its old node still count as
 * reserved, since its replacement may have to start before the task stops.
 */
export class ProjectedPlacement {
  readonly nodes = new Map<string, NodeInfo>();
  readonly view: StoreView;
  /** The tasks that occupy resources, by service id. */
  readonly #placed = new Map<string, Task[]>();
  /** The ids of tasks that are being replaced, or already have a request to move. */
  readonly #leaving = new Set<string>();
  /** The placeholders that represent moved tasks on their new nodes, by the id of the original task. */
  readonly #placeholders = new Map<string, Task>();

  /** Reads the nodes and tasks as they are when the generator starts. */
  static *load(view: StoreView): PausableWork<ProjectedPlacement> {
    const placement = new ProjectedPlacement(view);
    const tasks = [...view.tasks.values()];
    yield* forEachInSteps(view.nodes.values(), (node) => placement.nodes.set(node.id, new NodeInfo(node)));
    yield* forEachInSteps(tasks, (task) => placement.#indexTask(task));
    for (const serviceTasks of placement.#placed.values())
      yield* forEachInSteps(serviceTasks, (task) => placement.#countTask(task));
    return placement;
  }
  private constructor(view: StoreView) {
    this.view = view;
  }

  /**
   * Returns the service's tasks that may be moved, by node id. They run its current specification, on nodes that are
   * ready and active.
   */
  listMovableTasks(service: Service): Map<string, Task[]> {
    if (isInPod(service, this.view)) return new Map(); // tasks that share its network namespace would stop too
    if (listTmpfsPeers(service, this.view).length > 0) return new Map();
    const movable = (this.#placed.get(service.id) ?? []).filter((task) => {
      if (!isDesiredToRun(task) || !isRunningAndReady(task) || this.#leaving.has(task.id)) return false;
      if (task.prepared_ahead || !this.#isSchedulable(task.node_id) || isTaskOutdated(task, service, this.view))
        return false;
      // A local volume's data would stay behind.
      return listTaskVolumes(task).length === 0 || hasOnlyCopiedVolumes(task, service);
    });
    const byNode = Map.groupBy(movable, (task) => task.node_id);
    // The first slots of a stateful service are often its primaries, so they move last.
    for (const [nodeId, tasks] of byNode) {
      const [first] = tasks.sort((a, b) => a.slot - b.slot);
      // One replica stays, so that the node's copy of the data remains in use.
      if (first && hasOnlyCopiedVolumes(first, service)) tasks.shift();
      if (tasks.length === 0) byNode.delete(nodeId);
    }
    return byNode;
  }

  /**
   * Counts the task on the node `to` instead of `from`. After an earlier planned move, `from` may differ from the
   * task's actual node.
   */
  move(task: Task, from: string, to: string): void {
    const originalNode = this.#getNodeInfo(task.node_id);
    if (from === originalNode.id) originalNode.replace(task, toLeavingTask(task));
    else this.#getNodeInfo(from).remove(must(this.#placeholders.get(task.id), `the stand-in for task ${task.id}`));
    if (to === originalNode.id) originalNode.replace(toLeavingTask(task), task);
    else {
      const target = this.#getNodeInfo(to);
      const moved = { ...createPlaceholder(task, to), assigned_generic_resources: target.chooseGenericResources(task) };
      this.#placeholders.set(task.id, moved);
      target.add(moved);
    }
  }

  /** A task's `replaces` or `follows` is the id of the old task whose place it takes. */
  #indexTask(task: Task): void {
    if (!occupiesNode(task)) return;
    if (isDesiredToRun(task)) this.#leaving.add(task.replaces || task.follows);
    this.#placed.getOrInsert(task.service_id, []).push(task);
  }
  /**
   * Counts a task that has a request to move (`relocation`) as stopping on its node, and as a placeholder on the target
   * node.
   */
  #countTask(task: Task): void {
    const info = this.nodes.get(task.node_id);
    if (!info) return;
    const target = isDesiredToRun(task) ? this.nodes.get(task.relocation?.node_id ?? '') : undefined;
    const isReplaced = this.#leaving.has(task.id);
    if (!target && !isReplaced) return info.add(task);
    info.add(toLeavingTask(task));
    this.#leaving.add(task.id);
    if (target && !isReplaced) target.add(createPlaceholder(task, target.id));
  }
  #isSchedulable(nodeId: string): boolean {
    const node = this.nodes.get(nodeId)?.node;
    return node !== undefined && isSchedulable(node);
  }
  #getNodeInfo(nodeId: string): NodeInfo {
    return must(this.nodes.get(nodeId), `node ${nodeId}`);
  }
}

const toLeavingTask = (task: Task): Task => ({ ...task, desired_state: 'shutdown' });

/** Returns a placeholder with the resources that the task's replacement will reserve on the node. */
function createPlaceholder(task: Task, nodeId: string): Task {
  return { ...task, node_id: nodeId, assigned_generic_resources: [] };
}
