/** Which data the tasks of a volume with `x-shared` use. The leader and the plan both ask here. Pure. */
import { isWanted } from '../task/state.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import { isFollowed, isUsedBy } from './copies.js';

/** A service that mounts the volume. */
export interface Mounting {
  name: string;
  writes: boolean;
  /** Whether it has `x-shared`. */
  shares: boolean;
  /** Its tasks with the volume. */
  tasks: readonly Task[];
}

export interface Candidates {
  /** The records of the volume's name, of which replicas without `x-shared` have left one for each node. */
  records: readonly Volume[];
  nodeOf: (volume: Volume) => Node | undefined;
  /** Whether a service with `x-shared` may run where the true copy is. */
  suits: (volume: Volume) => boolean;
}

/** Returns the node with the task's data. One that waits for a node has that of the last task of its slot. */
export const placeOfData = ({ node_id, data_node_id }: Task): string => node_id || data_node_id;

/**
 * Returns the record to which all services with `x-shared` are bound. Undefined: they need a new one. A copy that only
 * readers have had is empty or out of date, so one of a writer comes first.
 */
export function recordToShare(users: readonly Mounting[], { records, nodeOf, suits }: Candidates): Volume | undefined {
  const isOf = (volume: Volume, { name, tasks }: Mounting): boolean =>
    isUsedBy(volume, name) ||
    (volume.node_id !== '' && tasks.some((task) => isWanted(task) && placeOfData(task) === volume.node_id));
  const isSettled = (volume: Volume): boolean => volume.policy.shared_by_tasks && volume.services.length > 0;
  const isCandidate = (volume: Volume): boolean =>
    isSettled(volume) || users.some((user) => user.shares && isOf(volume, user)) || suits(volume);
  const merits: readonly ((volume: Volume) => boolean)[] = [
    isSettled,
    (volume) => users.some(({ name, writes, shares }) => writes && shares && isUsedBy(volume, name)),
    ({ has_data }) => has_data,
    (volume) => users.some((user) => user.writes && isOf(volume, user)),
    (volume) => users.some(({ name, shares }) => shares && isUsedBy(volume, name)),
    isFollowed,
    (volume) => nodeOf(volume)?.status.state === 'ready',
  ];
  const best = merits.reduce((left, has) => (left.some(has) ? left.filter(has) : left), records.filter(isCandidate));
  // The plan must name the copy that the leader will choose, so a tie is decided by what never changes.
  return best.toSorted((a, b) => (a.id < b.id ? -1 : 1))[0];
}
