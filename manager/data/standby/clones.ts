/**
 * Tracks the "clones" of a PostgreSQL database with a standby, and decides when one may be deleted. A clone is a
 * standby's volume, which has a copy of the primary's data. Pure.
 *
 * The standby status is stored in the record of the primary's volume, with these fields:
 * - `id`: the current standby, or "" if there is none.
 * - `last_clone`: the last clone that has streamed WAL.
 * - `left`: for each former standby, the node that still has its clone.
 * - `unproven`: the standbys that have not streamed since the primary restarted.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import {
  convertCloneToCopy,
  markSplit,
  markStale,
  withCopy,
  withNextGeneration,
} from '../../../model/volume/copies.js';
import { listClonesWithData, formatStandbyName, shouldHaveStandby } from '../../../model/volume/standby.js';
import type { Volume } from '../../../proto/types.js';
import { hasTerminated } from '../../rules/tasks/task.js';
import { withPreemption } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/kinds.js';
import { isNodeUp } from '../backups/nodes.js';
import type { StoreMoment } from '../../store/types.js';
import { findPrimaryTask } from './placement.js';
import { getStandbyStatus, withStandby } from './record.js';
import { listStandbyTasks } from './service.js';

/**
 * Records a clone that streams for the first time. `name` is its volume's name. The clone has at least the commits up
 * to `complete_until`, the time at which its standby was created. That time is read from the secret that was created
 * for the standby.
 */
export function withClone(view: StoreView, volume: Volume, name: string | undefined): Volume {
  const { id, node_id, last_clone } = getStandbyStatus(volume);
  if (name === undefined || name === last_clone?.name) return volume;
  const complete_until = view.secrets.byName(formatStandbyName(id))?.created_at ?? '';
  return withStandby(volume, { last_clone: { id, node_id, name, complete_until } });
}

/**
 * Records whether the standby has streamed since the primary's last restart. `followed_task` is the primary's task from
 * which it last streamed. This matters because a restarted primary may have lost its latest commits, for example by
 * reverting to a disk snapshot. The leader's periodic check of the primary cannot notice the loss of commits made after
 * the previous check. Only a standby that streams again shows that none were lost.
 */
export function withStreamingProof(view: StoreView, volume: Volume, isStreaming: boolean): Volume {
  const { id, followed_task, unproven, last_clone } = getStandbyStatus(volume);
  const task = findPrimaryTask(view, volume);
  if (!task) return volume;
  // A standby that was replaced before the restart never streams again, and its successor may lack its commits.
  const replaced = last_clone && task.id !== followed_task ? [last_clone.id] : [];
  const others = [...new Set([...unproven, ...replaced])].filter((other) => other !== id);
  if (isStreaming || id === '') return withStandby(volume, { followed_task: task.id, unproven: others });
  return task.id === followed_task ? volume : withStandby(volume, { unproven: [...others, id] });
}

export const isUnproven = (volume: Volume, id: string): boolean =>
  getStandbyStatus(volume).unproven.includes(id) && listClonesWithData(volume).some(([cloneId]) => cloneId === id);

/** Records the clone in the volume's list of outdated (stale) copies, which only a user deletes. */
export const withCloneKept = (volume: Volume, id: string, nodeId: string, { now }: StoreMoment): Volume =>
  withCopy(withoutClone(volume, id), convertCloneToCopy(id, nodeId, markStale(formatRfc3339(now)), formatRfc3339(now)));

/**
 * Returns the volume's record after the primary has lost commits, or has other data. Any running operation on the
 * volume is interrupted (preempted), and `generation`, which counts the replacements of the data, rises. The clones are
 * kept as diverged ("split") copies, since they may have the only copy of confirmed commits.
 */
export const withDivergence = (volume: Volume, moment: StoreMoment): Volume =>
  withNextGeneration(
    withPreemption(moment, volume, 'replacement of the data'),
    markSplit('lost'),
    formatRfc3339(moment.now),
  );

/** Returns a former standby whose volume can be deleted now. */
export function findRemovableClone(view: StoreView, volume: Volume): [id: string, nodeId: string] | undefined {
  // Without the primary's volume, a former standby may be the best data that is left. So that volume must be known to
  // exist: its node is up and has it (`missing` is 'present'), and all nodes have reported their copies (`survey`).
  if (!isNodeUp(view, volume.node_id) || volume.missing !== 'present' || volume.survey !== 'done') return undefined;
  const { left, last_clone, node_id: currentNodeId } = getStandbyStatus(volume);
  return Object.entries(left).find(([id, nodeId]) => {
    const node = view.nodes.get(nodeId);
    if (!node) return true;
    // The last clone is kept until its successor is complete, unless the successor may need its disk space.
    const isInTheWay = currentNodeId === nodeId || (currentNodeId === '' && node.spec.availability === 'active');
    if (id === last_clone?.id && shouldHaveStandby(volume) && !isInTheWay) return false;
    return isNodeUp(view, nodeId) && listStandbyTasks(view, id, nodeId).every(hasTerminated);
  });
}

export function withoutClone(volume: Volume, id: string): Volume {
  const { left, last_clone, unproven } = getStandbyStatus(volume);
  const { [id]: _, ...others } = left;
  return withStandby(volume, {
    left: others,
    unproven: unproven.filter((other) => other !== id),
    last_clone: last_clone?.id === id ? null : last_clone,
  });
}
