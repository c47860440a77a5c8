/**
 * The disruption budget of clustered stores: no member is stopped on purpose while another one is unavailable. Every
 * voluntary stop asks `decideStop`: the orchestrator's, the hold of a move or a scheduled backup, and a reboot. Pure.
 */
import {
  findUnavailableMember,
  listMembers,
  servesAsMember,
  type UnavailableMember,
} from '../../../model/disruption/availability.js';
import { drainDeadline } from '../../../model/node/drain.js';
import type { Task } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
import type { Moment } from '../tasks/plan.js';
import { peerTasksOf } from '../tasks/pods.js';

export interface StopDecision {
  /** Undefined: the tasks may stop. */
  awaited: UnavailableMember | undefined;
  /**
   * Tasks that the transaction with the stop must write, even if unchanged: one of each group, the same for all who
   * decide. Loops decide concurrently. Of two stops in a group, the second then fails its version check, and decides again.
   */
  locks: Task[];
}

/** Decides whether the tasks may stop together. `stopping`: ids of tasks that the same transaction stops. */
export function decideStop(moment: Moment, tasks: readonly Task[], stopping?: ReadonlySet<string>): StopDecision {
  const { view, now } = moment;
  const withPod = (task: Task): Task[] => [task, ...(task.owner_task ? [] : peerTasksOf(task, view))];
  const serving = tasks.flatMap(withPod).filter((task) => servesAsMember(task, view) && !isForced(moment, task));
  const awaited = findUnavailableMember(view, serving, now, stopping);
  if (awaited) return { awaited, locks: [] };
  const services = new Set(serving.flatMap(({ service_id }) => view.services.get(service_id) ?? []));
  const locks = new Set([...services].flatMap((service) => listMembers(view, service, now)[0]?.task ?? []));
  return { awaited, locks: [...locks] };
}

export const writeLocks = ({ locks }: StopDecision): StoreChange[] =>
  locks.map((object) => ({ action: 'update', kind: 'task', object }));

/** Whether a user has ordered that the task leaves its node, whatever that costs. */
function isForced({ view, now }: Moment, { node_id }: Task): boolean {
  const node = view.nodes.get(node_id);
  if (!node) return false;
  return node.reboot?.force === true || (node.spec.availability === 'drain' && drainDeadline(node) <= now);
}
