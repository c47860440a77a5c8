import { must } from '../../../lib/assert.js';
import { groupBy } from '../../../lib/group-by.js';
import { eachInSteps, type Steps } from '../../../lib/slices.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { runsReady } from '../../../model/task/readiness.js';
import { isWanted, occupies } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { NodeInfo } from '../../rules/placement/node-info.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { isDirty } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';

/**
 * The nodes and their reserved resources as they will be when all requested moves are complete, for planning a
 * rebalance. The resources that a task leaves still count as reserved, since its replacement may have to start before
 * the task stops.
 */
export class Picture {
  readonly nodes = new Map<string, NodeInfo>();
  readonly view: StoreView;
  /** The tasks that occupy resources, by service id. */
  readonly #placed = new Map<string, Task[]>();
  /** The ids of tasks that are being replaced, or already have a request to move. */
  readonly #leaving = new Set<string>();
  /** The placeholders that represent moved tasks on their new nodes, by the id of the original task. */
  readonly #standIns = new Map<string, Task>();

  /** Reads the nodes and tasks as they are when the generator starts. */
  static *of(view: StoreView): Steps<Picture> {
    const picture = new Picture(view);
    const tasks = [...view.tasks.values()];
    yield* eachInSteps(view.nodes.values(), (node) => picture.nodes.set(node.id, new NodeInfo(node)));
    yield* eachInSteps(tasks, (task) => picture.#list(task));
    for (const own of picture.#placed.values()) yield* eachInSteps(own, (task) => picture.#put(task));
    return picture;
  }
  private constructor(view: StoreView) {
    this.view = view;
  }

  /**
   * Returns the service's tasks that may be moved, by node id. They run its current specification, on nodes that are
   * ready and active.
   */
  movable(service: Service): Map<string, Task[]> {
    if (isInPod(service, this.view)) return new Map(); // a move would interrupt the pod's other services too
    const movable = (this.#placed.get(service.id) ?? []).filter((task) => {
      if (!isWanted(task) || !runsReady(task) || this.#leaving.has(task.id)) return false;
      if (!this.#isOpen(task.node_id) || isDirty(task, service, this.view)) return false;
      return localVolumes(task.spec).length === 0; // a local volume's data would stay behind
    });
    const byNode = groupBy(movable, (task) => task.node_id);
    // The first slots of a stateful service are often its primaries, so they move last.
    for (const tasks of byNode.values()) tasks.sort((a, b) => a.slot - b.slot);
    return byNode;
  }

  /**
   * Counts the task on the node `to` instead of `from`. After an earlier planned move, `from` may differ from the
   * task's actual node.
   */
  move(task: Task, from: string, to: string): void {
    const own = this.#info(task.node_id);
    if (from === own.id) own.replace(task, asLeaving(task));
    else this.#info(from).remove(must(this.#standIns.get(task.id), `the stand-in for task ${task.id}`));
    if (to === own.id) own.replace(asLeaving(task), task);
    else {
      const target = this.#info(to);
      const moved = { ...standIn(task, to), assigned_generic_resources: target.assign(task) };
      this.#standIns.set(task.id, moved);
      target.add(moved);
    }
  }

  #list(task: Task): void {
    if (!occupies(task)) return;
    if (isWanted(task)) this.#leaving.add(task.replaces || task.follows);
    const own = this.#placed.get(task.service_id);
    if (own) own.push(task);
    else this.#placed.set(task.service_id, [task]);
  }
  #put(task: Task): void {
    const info = this.nodes.get(task.node_id);
    if (!info) return;
    const target = isWanted(task) ? this.nodes.get(task.relocation?.node_id ?? '') : undefined;
    const isReplaced = this.#leaving.has(task.id);
    if (!target && !isReplaced) return info.add(task);
    info.add(asLeaving(task));
    this.#leaving.add(task.id);
    if (target && !isReplaced) target.add(standIn(task, target.id));
  }
  #isOpen(nodeId: string): boolean {
    const node = this.nodes.get(nodeId)?.node;
    return node?.status.state === 'ready' && node.spec.availability === 'active';
  }
  #info(nodeId: string): NodeInfo {
    return must(this.nodes.get(nodeId), `node ${nodeId}`);
  }
}

const asLeaving = (task: Task): Task => ({ ...task, desired_state: 'shutdown' });

/** Returns a placeholder with the resources that the task's replacement will reserve on the node. */
function standIn(task: Task, nodeId: string): Task {
  return { ...task, node_id: nodeId, assigned_generic_resources: [] };
}
