/**
 * Asks a task that only reads a volume to move to the volume's writers (model/volume/readers.ts). This depends only on
 * where the tasks are, not on what has separated them. The task keeps running until it can move. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import type { Service, Task } from '../../../proto/types.js';
import { findTmpfsGroup } from '../../rules/placement/tmpfs-group.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { isRunningReplica } from '../../rules/tasks/task.js';
import { isVolumeLocated, listVolumeNeeds, listWriterNodes } from '../../rules/volumes/needs.js';
import type { StoreView } from '../../store/types.js';
import { canMove, MOVE_RETRY_MS, waitsToSettle } from './move-requests.js';

/** Returns whether it has requested a move. */
export function requestReaderMoves(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): boolean {
  const { view, now } = plan;
  if (!service.spec.task_template.container_spec.mounts.some(({ read_only }) => read_only)) return false;
  for (const { tasks } of slots) {
    const current = tasks.findLast(({ desired_state }) => desired_state === 'running');
    const nodeIds = current ? listDestinations(plan, current, service) : [];
    if (!current || nodeIds.length === 0 || plan.isFull) continue;
    plan.scheduleWakeup(now + MOVE_RETRY_MS);
    if (!isRunningReplica(current, service) || waitsToSettle(plan, current)) continue;
    if (hasTmpfsPeerOnNode(current, service, view)) continue;
    const next = { ...current, node_id: '', replaces: '', follows: current.id };
    const nodeId = nodeIds.find((id) => canMove({ service, tasks, current, next }, id, view));
    if (nodeId === undefined) continue;
    plan.requestRelocation(current, { reason: 'volume writer', requested_at: formatRfc3339(now), node_id: nodeId });
  }
  return plan.changes.length > 0;
}

/**
 * Returns the nodes that suit all of the task's volumes, or none if it is on such a node. A node that suits only some
 * would let the task move back and forth. A volume without writers suits only the node with its data. Watches the
 * services that the task follows.
 */
function listDestinations(plan: ReconcilePlan, task: Task, service: Service): string[] {
  const needs = listVolumeNeeds(task, service, plan.view)
    .filter(isVolumeLocated)
    .map((need) => ({ volume: need.volume, nodeIds: listWriterNodes(task, need, plan.view) }));
  const followed = needs.filter(({ nodeIds }) => nodeIds.length > 0);
  plan.watchedServices.push(...followed.flatMap(({ volume }) => volume.services));
  const suitsAll = (id: string): boolean =>
    needs.every(({ volume, nodeIds }) => (nodeIds.length > 0 ? nodeIds.includes(id) : id === volume.node_id));
  return suitsAll(task.node_id) ? [] : (followed[0]?.nodeIds.filter(suitsAll) ?? []);
}

/** The move would separate the tmpfs group, which would then ask the task to move back. */
const hasTmpfsPeerOnNode = ({ node_id }: Task, service: Service, view: StoreView): boolean =>
  findTmpfsGroup(service, view)?.members.some(
    (member) => member.service.id !== service.id && member.nodeId === node_id,
  ) ?? false;
