/**
 * Decides which tasks of replicated services to move, so that each service is spread as the scheduler would place it
 * from scratch, with as few moves as possible. A task is only moved between two nodes (or two values of a spread
 * preference's label) whose task counts differ by two or more, so the result is stable. Tasks that are already moving
 * count on their new node. The functions are generators, which yield so that the caller can let other work run.
 */
import { assert } from '../../../lib/assert.js';
import { type PausableWork } from '../../../lib/slices.js';
import { needsAddresses } from '../../../model/network/needs.js';
import type { TaskMove } from '../../../proto/gen/swarm/v1/TaskMove.js';
import type { Service, Task } from '../../../proto/types.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { createLabelReaders } from '../../rules/placement/spread-labels.js';
import type { StoreView } from '../../store/types.js';
import { findNextMove } from './next-move.js';
import { ProjectedPlacement } from './projected-placement.js';

/** Plans the moves of all `services`, in the given order. Each service's plan takes the earlier plans into account. */
export function* planRebalanceMoves(view: StoreView, services: readonly Service[]): PausableWork<TaskMove[]> {
  const plannedPlacement = yield* ProjectedPlacement.load(view);
  const moves: TaskMove[][] = [];
  for (const service of services) moves.push(yield* planServiceMoves(plannedPlacement, service));
  return moves.flat();
}

/**
 * Plans the moves of the first service that needs any. Iterates over all tasks of the cluster only once, however many
 * services need none.
 */
export function* planFirstServiceMoves(view: StoreView, services: readonly Service[]): PausableWork<TaskMove[]> {
  const plannedPlacement = yield* ProjectedPlacement.load(view);
  for (const service of services) {
    const moves = yield* planServiceMoves(plannedPlacement, service);
    if (moves.length > 0) return moves;
  }
  return [];
}

function* planServiceMoves(plannedPlacement: ProjectedPlacement, service: Service): PausableWork<TaskMove[]> {
  yield;
  const movable = plannedPlacement.listMovableTasks(service);
  const [first] = [...movable.values()].flat();
  if (!first) return [];
  // The task may predate the current placement settings, but its successor is placed by the current ones.
  const successorTask = { ...first, spec: service.spec.task_template };
  const requirements = TaskRequirements.forTask(successorTask, plannedPlacement.view);
  /**
   * A node `gives` if it has a task to move away, and `takes` if it can run another one. A task in an overlay network
   * is not moved to a node whose network probes reach no other node (`reaches_nobody`).
   */
  const spread = {
    serviceId: service.id,
    readers: createLabelReaders(successorTask.spec.placement),
    gives: (node: { id: string }) => (movable.get(node.id)?.length ?? 0) > 0,
    takes: (node: NodeInfo) =>
      requirements.fits(node) && !(needsAddresses(successorTask) && node.node.description?.paths?.reaches_nobody),
  };
  // In a large cluster, most services have at most one task on each node. This shortcut avoids ranking all nodes for
  // them.
  const isCrowded = (id: string): boolean => (plannedPlacement.nodes.get(id)?.countServiceTasks(service.id) ?? 0) > 1;
  if (spread.readers.length === 0 && !movable.keys().some(isCrowded)) return [];
  const nodes = [...plannedPlacement.nodes.values()];
  const moved = new Map<Task, string>();
  const movesMax = [...movable.values()].flat().length * nodes.length;
  for (let move = findNextMove(nodes, spread), moveCount = 0; move; move = findNextMove(nodes, spread)) {
    assert(moveCount++ < movesMax, 'rebalancing a service comes to an end');
    const [from, to] = [move.from.id, move.to.id];
    const task = movable.get(from)?.pop();
    assert(task, 'the node gives a task');
    movable.getOrInsert(to, []).push(task);
    plannedPlacement.move(task, from, to);
    moved.set(task, to);
    yield;
  }
  return [...moved]
    .filter(([task, to]) => task.node_id !== to)
    .map(([task, to]) => toTaskMove(task, to))
    .sort((a, b) => a.slot - b.slot);
}

function toTaskMove({ id, service_id, service_name, slot, node_id }: Task, to: string): TaskMove {
  return { service_id, service_name, task_id: id, slot, from_node_id: node_id, to_node_id: to };
}
