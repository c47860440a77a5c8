/**
 * Gathers the input for the state machine (step.ts) that manages a PostgreSQL primary and its synchronous standby
 * server, together a "pair". The input comes from the cluster store, and from the result of the leader's last query of
 * the primary (`PrimaryExamination`). The data volume has two copies: the primary's true copy, and the standby's
 * "clone". Pure.
 */
import { posix } from 'node:path';
import { isAwayForReboot } from '../../../model/node/reboot.js';
import { isForcingFailover, isPromoting } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { parseMarkEpoch } from '../../../model/volume/marks.js';
import { describeBlockingVolume } from '../../../model/volume/standby-requirements.js';
import { isStandbyInSync, shouldHaveStandby } from '../../../model/volume/standby.js';
import type { Node, Volume } from '../../../proto/types.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { StandbyPairInput } from './pair.js';
import { assessStandby, chooseStandbyNode, findPrimaryTask, type StandbyObservation } from './placement.js';
import type { PrimaryExamination } from './postgres/server.js';
import { getStandbyStatus, type StandbyContext } from './record.js';
import { findDataMount } from './service.js';

/** Whether the node's tasks must leave, because of a drain or a reboot. */
const isBeingEvacuated = (node: Node | undefined): boolean =>
  node?.status.state === 'ready' && (node.spec.availability === 'drain' || isAwayForReboot(node));

/**
 * Whether the standby should take over because the primary's node is being evacuated. This also applies if the primary
 * has already stopped, as at the deadline of a drain.
 */
export const needsSwitchover = (view: StoreView, volume: Volume, { standby }: StandbyPairInput): boolean =>
  isStandbyInSync(volume) &&
  standby === 'up' &&
  volumeAllows(view, volume, 'drain') &&
  isBeingEvacuated(view.nodes.get(volume.node_id));

/** Returns why the database cannot have a standby, or "". */
export function explainStandbyObstacle(
  view: StoreView,
  volume: Volume,
  examination: PrimaryExamination | undefined,
): string {
  const task = findPrimaryTask(view, volume);
  if (!examination || !task) return '';
  // Another local volume of the task rules out a standby. The task can gain one by writing to files that a deploy has
  // uploaded, which then count as data.
  const other = listVolumesUsedByTask(task, view).find(({ id, has_driver }) => id !== volume.id && !has_driver);
  if (other) return describeBlockingVolume(other.name);
  const { data, obstacle } = examination;
  if (!data || data.mount === posix.resolve('/', findDataMount(task, volume)?.target ?? '')) return obstacle;
  return `the database has its data in ${data.folder}, which is not in this volume`;
}

/**
 * In the result, `freeNode` is the node for a new standby, if there is no standby yet (its id is ""). `unusedId` is a
 * fresh id for a new standby.
 */
export function gatherPairInput(
  volume: Volume,
  observation: StandbyObservation,
  context: StandbyContext,
): StandbyPairInput {
  const { examination } = observation;
  /** A forced failover promotes the last clone that has streamed, although it may lack commits. */
  const forcedClone = isForcingFailover(volume) ? getStandbyStatus(volume).last_clone : null;
  const { view, unusedId } = context;
  const isStandbyDesired = shouldHaveStandby(volume) && explainStandbyObstacle(view, volume, examination) === '';
  // The copy of the latest primary, unless its node has lost it (`missing` is not 'present'). The copy's `mark` is an
  // id that is stored beside its files, and contains an epoch that rises with each new primary.
  // After the managers were restored from a backup, they first ask all nodes for their copies, and make the one with
  // the highest epoch the true copy. Until this `survey` is done, the copy is unknown.
  const latestCopies =
    volume.missing === 'present' ? [{ node: volume.node_id, epoch: parseMarkEpoch(volume.mark) }] : [];
  return {
    desired: isStandbyDesired ? (isPromoting(volume) ? 'switchover' : 'standby') : 'no standby',
    primary: examination ?? classifyPrimaryAbsence(view, volume),
    standby: assessStandby(volume, observation, context),
    forced: forcedClone ? { id: forcedClone.id, node: forcedClone.node_id, clone: forcedClone.name } : undefined,
    freeNode: getStandbyStatus(volume).id === '' ? chooseStandbyNode(view, volume, observation)?.id : undefined,
    copies: volume.survey === 'done' ? latestCopies : undefined,
    unusedId,
  };
}

/**
 * Returns why there is no examination: the primary's data is `lost` and a failover may begin, its task has `stopped`,
 * or it has just not answered (`silent`).
 */
function classifyPrimaryAbsence(view: StoreView, volume: Volume): StandbyPairInput['primary'] {
  if (isTrueCopyLost(volume, view)) return volumeAllows(view, volume, 'failover') ? 'lost' : 'silent';
  return listTasksOnTrueCopy(view, volume).length === 0 ? 'stopped' : 'silent';
}
