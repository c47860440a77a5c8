/**
 * Finds the tasks of a database's primary and standby, decides whether the standby should stay on its node, and chooses
 * the node for the next one. Pure.
 */
import { STANDBY_LEVEL } from '../../../model/features/table.js';
import { isLeaving } from '../../../model/node/reboot.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { copyOn } from '../../../model/volume/copies.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { fitsOn } from '../../rules/placement/place.js';
import { primaryService, whyNoTakeover } from '../../rules/placement/takeover.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { returnsUntil, serves, takesTasks } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/kinds.js';
import { servingTask } from '../backups/backup-plan.js';
import { first } from '../backups/nodes.js';
import type { Facts } from './pair.js';
import type { Examination } from './postgres/server.js';
import { standbyOf } from './record.js';
import { standbyTasks } from './service.js';

/** What a reconciliation knows in addition to the store. */
export interface Observation {
  /** The result of examining the primary, if it has answered. */
  found: Examination | undefined;
  /** Why the standby does not stream. `isLasting` means that it is unlikely to recover on its node. */
  failure: { error: string; isLasting: boolean } | undefined;
  /** Returns the free space on the disk of a node's engine, or Infinity if it has not been measured. */
  freeBytes: (nodeId: string) => number;
  /** The space that a new standby's copy needs, or 0 if it has not been measured. */
  neededBytes: number;
}

export const primaryTask = (view: StoreView, volume: Volume): Task | undefined =>
  servingTask(view, volume, primaryService(view, volume)?.spec.name ?? '');

export function standbyTask(view: StoreView, volume: Volume): Task | undefined {
  const { id, node_id } = standbyOf(volume);
  return standbyTasks(view, id, node_id).find((task) => serves(task, view));
}

/** A faulty standby is kept while no other node is free, since it still has a second copy of the data. */
export function fitnessOf(volume: Volume, seen: Observation, { view, now }: Moment): Facts['standby'] {
  const { node_id, failed_nodes } = standbyOf(volume);
  const [node, service] = [view.nodes.get(node_id), primaryService(view, volume)];
  if (!node || !service || node.spec.availability === 'drain' || !fitsPlacement(node, service)) return 'unfit';
  if (seen.found?.hasGap) return 'unfit';
  const isOverdue = node.status.state === 'down' && returnsUntil(node, now) === undefined;
  const isBlocked = !isLeaving(node) && whyNoTakeover(view, volume, node_id) !== undefined;
  const other = isOverdue || isBlocked || seen.failure?.isLasting ? freeNode(view, volume, seen) : undefined;
  // A fault that all nodes have must not cause the database to be cloned again and again.
  if (other && (isOverdue || !Object.hasOwn(failed_nodes, other.id))) return 'unfit';
  if (!standbyTask(view, volume) || isLeaving(node)) return 'down';
  return isBlocked ? 'blocked' : 'up';
}

export function freeNode(view: StoreView, volume: Volume, seen: Observation): Node | undefined {
  const [task, service] = [primaryTask(view, volume), primaryService(view, volume)];
  if (!task || !service) return undefined;
  const status = standbyOf(volume);
  const taken = [status, ...view.volumes.byName(volume.name)].map(({ node_id }) => node_id);
  // The files of a database depend on the CPU architecture.
  const architecture = view.nodes.get(volume.node_id)?.description?.platform?.architecture;
  const isFit = (node: Node): boolean =>
    !taken.includes(node.id) &&
    takesTasks(node, service) &&
    !isLeaving(node) &&
    nodeLevel(node) >= STANDBY_LEVEL &&
    node.description?.platform?.architecture === architecture &&
    seen.freeBytes(node.id) >= seen.neededBytes &&
    fitsOn(view, task, node.id);
  const load = ({ id }: Node): number => [...view.tasks.byNode(id)].filter((each) => serves(each, view)).length;
  return first([...view.nodes.values()].filter(isFit), (node) => [
    Number(Object.hasOwn(status.failed_nodes, node.id)),
    Number(!!copyOn(volume, node.id)),
    load(node),
  ]);
}
