/**
 * Reunites a tmpfs group whose tasks are on different nodes, as after one of them has followed its data or new
 * constraints. It only requests the move, which relocate.ts carries out. Each member's reconciliation finds the same
 * node, so two tasks never move toward each other. Pure.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { classifyStorage } from '../../../model/directories/storage.js';
import { listHostBinds, mustFollowData } from '../../../model/host-paths/binds.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Mount, Service, Task } from '../../../proto/types.js';
import { runsKnownServer } from '../../rules/placement/directory-requirement.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { findTmpfsGroup, type TmpfsGroup, type TmpfsMember } from '../../rules/placement/tmpfs-group.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { exitedOnItsOwn, isRunningReplica, isTaskOutdated } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';

/** No event reports that other services have freed resources. This also spaces out the requests that get cancelled. */
const RETRY_MS: Millis = 10_000;

/** Returns whether it has requested a move. */
export function requestTmpfsMove(plan: ReconcilePlan, service: Service): boolean {
  const { view, now } = plan;
  const group = findTmpfsGroup(service, view);
  if (!group) return false;
  plan.watchedServices.push(...group.members.map((member) => member.service.spec.name));
  const placed = group.members.filter(({ nodeId }) => nodeId !== '');
  const isApart = new Set(placed.map(({ nodeId }) => nodeId)).size > 1;
  if (!isApart || !placed.some(({ current }) => current?.shares_tmpfs)) return false;

  plan.scheduleWakeup(now + RETRY_MS);
  const task = placed.find((member) => member.service.id === service.id)?.current;
  if (!task || task.relocation) return false;
  const settledAt = computeWaitEnd(parseTime(task.updated_at), RETRY_MS, now);
  if (settledAt > now) {
    plan.scheduleWakeup(settledAt);
    return false;
  }
  const nodeId = chooseMeetingNode(group, placed, view);
  if (nodeId === undefined || nodeId === task.node_id) return false;
  plan.requestRelocation(task, { reason: 'tmpfs volume', requested_at: formatRfc3339(now), node_id: nodeId });
  return true;
}

/** Returns the node of a member to which all others can move, with the fewest moves. */
function chooseMeetingNode(group: TmpfsGroup, placed: readonly TmpfsMember[], view: StoreView): string | undefined {
  const listAbsent = (id: string): TmpfsMember[] => placed.filter(({ nodeId }) => nodeId !== id);
  return [...new Set(placed.map(({ nodeId }) => nodeId))]
    .sort((a, b) => listAbsent(a).length - listAbsent(b).length)
    .find((id) => {
      const node = view.nodes.get(id);
      return node && group.fits(node) && listAbsent(id).every((member) => canMove(member, id, view));
    });
}

function canMove({ service, tasks, current, next }: TmpfsMember, nodeId: string, view: StoreView): boolean {
  if (!current || !isRunningReplica(current, service) || isInPod(service, view)) return false;
  const isBeingReplaced =
    current.relocation !== null || tasks.filter(isDesiredToRun).length > 1 || isTaskOutdated(current, service, view);
  const hasFailedToMove =
    current.move_failure !== '' || tasks.some((task) => task.replaces === current.id && exitedOnItsOwn(task));
  if (isBeingReplaced || hasFailedToMove || mayLeaveDataBehind(current, service, view)) return false;
  return fitsOnNode(view, next, nodeId) && new VolumePlacement(view, next).allows(nodeId);
}

function mayLeaveDataBehind(task: Task, { spec }: Service, view: StoreView): boolean {
  const mayStayOnNode = (mount: Mount): boolean =>
    !mount.read_only && ['volume', 'driver'].includes(classifyStorage(mount).kind);
  return (
    task.spec.container_spec.mounts.some(mayStayOnNode) ||
    listHostBinds(task).some((bind) => bind.writes && mustFollowData(spec, bind, task)) ||
    runsKnownServer(task, view)
  );
}
