/**
 * Reunites a tmpfs group whose tasks are on different nodes, as after one of them has followed its data or new
 * constraints. It only requests the move, which relocate.ts carries out. Each member's reconciliation finds the same
 * node, so two tasks never move toward each other. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import type { Service } from '../../../proto/types.js';
import { findTmpfsGroup, type TmpfsGroup, type TmpfsMember } from '../../rules/placement/tmpfs-group.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/types.js';
import { canMove, MOVE_RETRY_MS, waitsToSettle } from './move-requests.js';

/** Returns whether it has requested a move. */
export function requestTmpfsMove(plan: ReconcilePlan, service: Service): boolean {
  const { view, now } = plan;
  const group = findTmpfsGroup(service, view);
  if (!group) return false;
  plan.watchedServices.push(...group.members.map((member) => member.service.spec.name));
  const placed = group.members.filter(({ nodeId }) => nodeId !== '');
  const isApart = new Set(placed.map(({ nodeId }) => nodeId)).size > 1;
  if (!isApart || !placed.some(({ current }) => current?.shares_tmpfs)) return false;

  plan.scheduleWakeup(now + MOVE_RETRY_MS);
  const task = placed.find((member) => member.service.id === service.id)?.current;
  if (!task || task.relocation || waitsToSettle(plan, task)) return false;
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
