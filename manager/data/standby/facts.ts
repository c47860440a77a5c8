/**
 * Derives the input of step.ts, which decides about a database's primary and standby, from the store and the
 * examination of the primary. Pure.
 */
import { posix } from 'node:path';
import { isLeaving } from '../../../model/node/reboot.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import { admits } from '../../../model/volume/arbiter.js';
import { volumesUsedBy } from '../../../model/volume/binding.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { epochOf } from '../../../model/volume/marks.js';
import { boundByVolume } from '../../../model/volume/standby-requirements.js';
import { isInSync, wantsStandby } from '../../../model/volume/standby.js';
import type { Node, Volume } from '../../../proto/types.js';
import { tasksOn } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { Facts } from './pair.js';
import { fitnessOf, freeNode, primaryTask, type Observation } from './placement.js';
import type { Examination } from './postgres/server.js';
import { standbyOf, type Context } from './record.js';
import { dataMountOf } from './service.js';

/** Whether the node's tasks must leave, because of a drain or a reboot. */
const isVacated = (node: Node | undefined): boolean =>
  node?.status.state === 'ready' && (node.spec.availability === 'drain' || isLeaving(node));

/**
 * Whether the standby should take over because the primary's node is being evacuated. This also applies if the primary
 * has already stopped, as at the deadline of a drain.
 */
export const needsSwitchover = (view: StoreView, volume: Volume, { standby }: Facts): boolean =>
  isInSync(volume) && standby === 'up' && admits(view, volume, 'drain') && isVacated(view.nodes.get(volume.node_id));

/** Returns why the database cannot have a standby, or "". */
export function obstacleOf(view: StoreView, volume: Volume, found: Examination | undefined): string {
  const task = primaryTask(view, volume);
  if (!found || !task) return '';
  // The task has another local volume: it has written to files of its project, so they count as data now.
  const other = volumesUsedBy(task, view).find(({ id, has_driver }) => id !== volume.id && !has_driver);
  if (other) return boundByVolume(other.name);
  const { data, obstacle } = found;
  if (!data || data.mount === posix.resolve('/', dataMountOf(task, volume)?.target ?? '')) return obstacle;
  return `the database has its data in ${data.folder}, which is not in this volume`;
}

export function factsOf(volume: Volume, seen: Observation, context: Context): Facts {
  const { found } = seen;
  const clone = isForcingFailover(volume) ? standbyOf(volume).last_clone : null;
  const { view, unusedId } = context;
  const isWanted = wantsStandby(volume) && obstacleOf(view, volume, found) === '';
  // After the managers were restored, a survey has asked all nodes, and has made the copy with the highest epoch
  // authoritative.
  const latest = volume.missing === 'present' ? [{ node: volume.node_id, epoch: epochOf(volume.mark) }] : [];
  return {
    desired: isWanted ? (isPromoting(volume) ? 'switchover' : 'standby') : 'no standby',
    primary: found ?? absenceOf(view, volume),
    standby: fitnessOf(volume, seen, context),
    forced: clone ? { id: clone.id, node: clone.node_id, clone: clone.name } : undefined,
    freeNode: standbyOf(volume).id === '' ? freeNode(view, volume, seen)?.id : undefined,
    copies: volume.survey === 'done' ? latest : undefined,
    unusedId,
  };
}

function absenceOf(view: StoreView, volume: Volume): Facts['primary'] {
  if (isTrueCopyLost(volume, view)) return admits(view, volume, 'failover') ? 'lost' : 'silent';
  return tasksOn(view, volume).length === 0 ? 'stopped' : 'silent';
}
