/**
 * The disruption budget of quorum groups, like a Kubernetes PodDisruptionBudget. No member is stopped on purpose while
 * another member is unavailable. Every voluntary stop goes through `decideStop`: stops by the orchestrator, for a
 * volume move or a backup, and for a reboot. Pure.
 */
import {
  findUnavailableMember,
  listQuorumMembers,
  servesAsMember,
  type UnavailableMember,
} from '../../../model/disruption/availability.js';
import { getDrainDeadline } from '../../../model/node/drain.js';
import type { Task } from '../../../proto/types.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { listPodPeerTasks } from '../tasks/pods.js';

export interface StopDecision {
  /** The unavailable member that the stop must wait for, or undefined if the tasks may stop. */
  awaited: UnavailableMember | undefined;
  /**
   * Optimistic locks: tasks that the stopping transaction must write, even if unchanged. There is one per group, and
   * every caller gets the same one. So if two loops concurrently stop members of a group, the second fails its version
   * check and decides again.
   */
  locks: Task[];
}

/**
 * Decides whether the tasks may stop together. `moment` is a view of the cluster store, with the current time.
 * `stopping` holds the ids of tasks that the same transaction stops.
 */
export function decideStop(moment: StoreMoment, tasks: readonly Task[], stopping?: ReadonlySet<string>): StopDecision {
  const { view, now } = moment;
  /**
   * If a task owns a network namespace (it has no `owner_task`), the tasks that share the namespace, its "pod", stop
   * with it.
   */
  const withPodPeers = (task: Task): Task[] => [task, ...(task.owner_task ? [] : listPodPeerTasks(task, view))];
  const serving = tasks.flatMap(withPodPeers).filter((task) => servesAsMember(task, view) && !isForced(moment, task));
  const awaited = findUnavailableMember(view, serving, now, stopping);
  if (awaited) return { awaited, locks: [] };
  const services = new Set(serving.flatMap(({ service_id }) => view.services.get(service_id) ?? []));
  const locks = new Set([...services].flatMap((service) => listQuorumMembers(view, service, now)[0]?.task ?? []));
  return { awaited, locks: [...locks] };
}

export const buildLockWrites = ({ locks }: StopDecision): StoreChange[] =>
  locks.map((object) => ({ action: 'update', kind: 'task', object }));

/** Whether a user has forced the task off its node, by a forced reboot or a drain whose deadline has passed. */
function isForced({ view, now }: StoreMoment, { node_id }: Task): boolean {
  const node = view.nodes.get(node_id);
  if (!node) return false;
  return node.reboot?.force === true || (node.spec.availability === 'drain' && getDrainDeadline(node) <= now);
}
