/**
 * Places the standby of a PostgreSQL database: a second server that replays the primary's WAL on another node. Finds
 * the tasks of both servers, decides whether the standby should stay on its node, and chooses the node for a new
 * standby. A database is represented by its data volume. A `StoreMoment` is a view of the cluster's state with the
 * current time. Pure.
 */
import { isAwayForReboot } from '../../../model/node/reboot.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { findPrimaryService, explainTakeoverObstacle } from '../../rules/placement/takeover.js';
import { computeNodeReturnDeadline, isRunningAsDesired, acceptsServiceTasks } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/kinds.js';
import { findServingTask } from '../backups/backup-plan.js';
import { pickBestNode } from '../backups/nodes.js';
import type { StoreMoment } from '../../store/types.js';
import type { StandbyPairInput } from './pair.js';
import type { PrimaryExamination } from './postgres/server.js';
import { getStandbyStatus } from './record.js';
import { isStandbyOutdated, listStandbyTasks } from './service.js';

/** What the caller has found out from the nodes, in addition to the stored cluster state. */
export interface StandbyObservation {
  /** The result of examining the primary, if it has answered. */
  examination: PrimaryExamination | undefined;
  /** Why the standby does not stream. `isLasting` means that it is unlikely to recover on its node. */
  failure: { error: string; isLasting: boolean } | undefined;
  /** Returns the free space on the disk of a node's engine, or Infinity if it has not been measured. */
  freeBytes: (nodeId: string) => number;
  /** The space that a new standby's copy needs, or 0 if it has not been measured. */
  neededBytes: number;
}

export const findPrimaryTask = (view: StoreView, volume: Volume): Task | undefined =>
  findServingTask(view, volume, findPrimaryService(view, volume)?.spec.name ?? '');

export function findStandbyTask(view: StoreView, volume: Volume): Task | undefined {
  const { id, node_id } = getStandbyStatus(volume);
  return listStandbyTasks(view, id, node_id).find((task) => isRunningAsDesired(task, view));
}

/**
 * Returns the standby's condition: `up`, `down`, `blocked` (it runs, but no primary could start on its node), or
 * `unfit` (it should be replaced). A standby that is down, blocked or failing is kept while no other node is free,
 * since it still has a second copy of the data. A node that is away for a planned reboot counts as `down`. `hasGap`
 * means that the primary has removed WAL that the standby needs.
 */
export function assessStandby(
  volume: Volume,
  observation: StandbyObservation,
  { view, now }: StoreMoment,
): StandbyPairInput['standby'] {
  const { node_id, failed_nodes } = getStandbyStatus(volume);
  const [node, service] = [view.nodes.get(node_id), findPrimaryService(view, volume)];
  if (!node || !service || node.spec.availability === 'drain' || !fitsPlacement(node, service)) return 'unfit';
  if (observation.examination?.hasGap) return 'unfit';
  const isNodeDownTooLong = node.status.state === 'down' && computeNodeReturnDeadline(node, now) === undefined;
  const isBlocked = !isAwayForReboot(node) && explainTakeoverObstacle(view, volume, node_id) !== undefined;
  const replacementNode =
    isNodeDownTooLong || isBlocked || observation.failure?.isLasting
      ? chooseStandbyNode(view, volume, observation)
      : undefined;
  // `failed_nodes` lists the nodes on which a standby has already failed. Moving to one of those is avoided, so that a
  // problem that all nodes have does not cause the database to be cloned again and again.
  if (replacementNode && (isNodeDownTooLong || !Object.hasOwn(failed_nodes, replacementNode.id))) return 'unfit';
  if (!findStandbyTask(view, volume) || isAwayForReboot(node)) return 'down';
  // The primary must stop waiting for a standby before that is recreated. Otherwise commits hang meanwhile, and fail if
  // the primary is told to stop first.
  const [primary, port] = [findPrimaryTask(view, volume), observation.examination?.port];
  if (primary && port !== undefined && isStandbyOutdated(view, { volume, primary, port })) return 'down';
  return isBlocked ? 'blocked' : 'up';
}

/**
 * Returns the best node for a new standby. Prefers nodes on which no standby has failed, then those without an older
 * copy of the volume, then those with fewer tasks.
 */
export function chooseStandbyNode(view: StoreView, volume: Volume, observation: StandbyObservation): Node | undefined {
  const [task, service] = [findPrimaryTask(view, volume), findPrimaryService(view, volume)];
  if (!task || !service) return undefined;
  const status = getStandbyStatus(volume);
  const occupiedNodeIds = [status, ...view.volumes.byName(volume.name)].map(({ node_id }) => node_id);
  // The files of a database depend on the CPU architecture.
  const architecture = view.nodes.get(volume.node_id)?.description?.platform?.architecture;
  const isEligible = (node: Node): boolean =>
    !occupiedNodeIds.includes(node.id) &&
    acceptsServiceTasks(node, service) &&
    !isAwayForReboot(node) &&
    node.description?.platform?.architecture === architecture &&
    observation.freeBytes(node.id) >= observation.neededBytes &&
    fitsOnNode(view, task, node.id);
  const countTasks = ({ id }: Node): number =>
    [...view.tasks.byNode(id)].filter((each) => isRunningAsDesired(each, view)).length;
  return pickBestNode([...view.nodes.values()].filter(isEligible), (node) => [
    Number(Object.hasOwn(status.failed_nodes, node.id)),
    Number(!!findCopyOnNode(volume, node.id)),
    countTasks(node),
  ]);
}
