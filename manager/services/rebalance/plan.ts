/**
 * Decides which tasks of replicated services to move, so that each service is spread as the scheduler would place it
 * from scratch, with as few moves as possible. A task is only moved between nodes or label values that differ by two
 * tasks or more, so the result is stable. Tasks that are already moving count on their new node.
 */
import { assert } from '../../../lib/assert.js';
import { type Steps } from '../../../lib/slices.js';
import { needsAddresses } from '../../../model/network/needs.js';
import type { TaskMove } from '../../../proto/gen/swarm/v1/TaskMove.js';
import type { Service, Task } from '../../../proto/types.js';
import { Demands } from '../../rules/placement/demands.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import type { StoreView } from '../../store/types.js';
import { labelReaders } from '../scheduler/spread.js';
import { nextMove } from './next-move.js';
import { Picture } from './picture.js';

/** Plans the moves of all `services`, in the given order. Each service's plan takes the earlier plans into account. */
export function* planMoves(view: StoreView, services: readonly Service[]): Steps<TaskMove[]> {
  const picture = yield* Picture.of(view);
  const moves: TaskMove[][] = [];
  for (const service of services) moves.push(yield* movesOf(picture, service));
  return moves.flat();
}

/**
 * Plans the moves of the first service that needs any. Iterates over all tasks of the cluster only once, however many
 * services need none.
 */
export function* firstMoves(view: StoreView, services: readonly Service[]): Steps<TaskMove[]> {
  const picture = yield* Picture.of(view);
  for (const service of services) {
    const moves = yield* movesOf(picture, service);
    if (moves.length > 0) return moves;
  }
  return [];
}

function* movesOf(picture: Picture, service: Service): Steps<TaskMove[]> {
  yield;
  const movable = picture.movable(service);
  const [first] = [...movable.values()].flat();
  if (!first) return [];
  // The task may predate the current placement settings, but its successor is placed by the current ones.
  const sample = { ...first, spec: service.spec.task_template };
  const demands = Demands.of(sample, picture.view);
  const spread = {
    serviceId: service.id,
    readers: labelReaders(sample.spec.placement),
    gives: (node: { id: string }) => (movable.get(node.id)?.length ?? 0) > 0,
    takes: (node: NodeInfo) =>
      demands.fits(node) && !(needsAddresses(sample) && node.node.description?.paths?.reaches_nobody),
  };
  // In a large cluster, most services have at most one task on each node. This shortcut avoids ranking all nodes for
  // them.
  const isCrowded = (id: string): boolean => (picture.nodes.get(id)?.activeOf(service.id) ?? 0) > 1;
  if (spread.readers.length === 0 && ![...movable.keys()].some(isCrowded)) return [];
  const nodes = [...picture.nodes.values()];
  const moved = new Map<Task, string>();
  const most = [...movable.values()].flat().length * nodes.length;
  for (let move = nextMove(nodes, spread), made = 0; move; move = nextMove(nodes, spread)) {
    assert(made++ < most, 'rebalancing a service comes to an end');
    const [from, to] = [move.from.id, move.to.id];
    const task = movable.get(from)?.pop();
    assert(task, 'the node gives a task');
    movable.set(to, [...(movable.get(to) ?? []), task]);
    picture.move(task, from, to);
    moved.set(task, to);
    yield;
  }
  return [...moved]
    .filter(([task, to]) => task.node_id !== to)
    .map(([task, to]) => moveOf(task, to))
    .sort((a, b) => a.slot - b.slot);
}

function moveOf({ id, service_id, service_name, slot, node_id }: Task, to: string): TaskMove {
  return { service_id, service_name, task_id: id, slot, from_node_id: node_id, to_node_id: to };
}
