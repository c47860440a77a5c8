/**
 * The procedure that restores one volume from a backup. `run` is the current attempt at this operation.
 *
 * 1. The backup is unpacked into a staging volume, while the tasks keep running.
 * 2. A "hold" stops the tasks.
 * 3. The node "adopts" the staging volume by renaming it into place. Data that was there is kept under the name
 *    `setAside`.
 *
 * The restored data becomes the "true" copy, which tasks use. The old copy is recorded as `stale`, or as `split` if it
 * may have data that the true copy lacks. A volume's field `missing` is 'present' as long as its node really has the
 * true copy.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getFutureNodeId } from '../../../model/volume/activity.js';
import { listBackupAgeWarnings } from '../../../model/volume/backup-age.js';
import { findCopyOnNode, markSplit, markStale, withCopy, withFilledCopy } from '../../../model/volume/copies.js';
import { formatRecordName, hasTaskData } from '../../../model/volume/host-folder.js';
import { resolveNodeIndependentVolumeName } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { selectBackupsInTarget, withBothStatuses } from '../../../model/volume/secondary-backups.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { BackupChoice, BackupStatus, Volume, VolumeCopy } from '../../../proto/types.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { withChainEnded } from '../../rules/volumes/archive-status.js';
import { listBoundServices, formatStoredVolumeRef, formatNodeName } from '../../rules/volumes/find.js';
import { getAttemptMark } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import type {
  ProcedureResult,
  VolumeProcedure,
  VolumeOperationRun,
  VolumeChange,
  SingleVolumeRun,
} from '../volumes/run.js';
import type { AdoptionResult } from '../volumes/transfer.js';
import { describeVolumesAhead } from './ahead.js';
import { flushArchive } from './archive/flush.js';
import { buildFolderRestore, withFormerHost, withRestoredFolder } from './host-folders.js';
import { explainRestoreCancellation, findLossTime, mustFollowRestoredCompanion } from './loss.js';
import {
  listCompanionVolumes,
  isNodeGone,
  isNodeUp,
  explainUnfitRestoreNode,
  explainUnstartableTasks,
} from './nodes.js';
import { checkDataNotReturned } from './returned-data.js';
import { withBackupStatus } from './repository.js';
import {
  describeStagedBackup,
  discardStagingVolume,
  listRestoreCaveats,
  stageBackup,
  type StagedBackup,
  type StageOptions,
} from './stage.js';

export const ADOPTING_STEP = 'putting the data in place';

export const createRestoreProcedure = (options: StageOptions): VolumeProcedure => ({
  run: (run) => restore(run, options),
  onFailure: withRestoreFailure,
  cleanUp: (run, signal) => discardStagingVolume(run, options, signal),
  keepsHold: true,
});

async function restore(run: VolumeOperationRun, options: StageOptions): Promise<ProcedureResult> {
  const { volume, operation, view, clock, signal } = run;
  const { node_id: nodeId } = operation;
  // A volume without data is held from the start: if its stack is deployed during the restore, the tasks must not start
  // on an empty volume.
  if (!volume.has_data) await run.hold(limits.restore_timeout_ms);
  if (operation.attempts > 1) await discardStagingVolume(run, options, signal);
  const staged = await stageBackup(run, options);
  const aheadNotes = await describeVolumesAhead(run, options.callNode, staged.backup);
  await archiveLastCommits(run, options);
  if (mayBeAbandoned(view, volume)) await checkDataNotReturned(run, options.callNode);
  checkStillNeeded(view, view.volumes.get(volume.id) ?? volume);
  checkNodeStillFits(view, volume, nodeId);
  run.report({ step: 'stopping the tasks' });
  await run.hold(limits.restore_pause_ms);
  await run.enterPhase('adopting', ADOPTING_STEP);
  const { setAside, mark } = await adoptStagingVolume(run, staged.staging, options);
  const summary = `restored on ${formatNodeName(view, nodeId)} from ${describeStagedBackup(staged, clock.now())}`;
  const interruptedNote =
    volume.hold && setAside !== '' ? [`An earlier attempt was cut off: ${describePossibleReplacement(run)}`] : [];
  const { restored } = volume.backup_status;
  const isRepeated = restored !== null && isSameMessage(restored, staged.choice);
  const notes = [
    ...(isRepeated ? ['That repeats the last restore, since no backup has followed it'] : []),
    ...listRestoreCaveats(staged, operation.backup?.at ?? ''),
    ...listBackupAgeWarnings(selectBackupsInTarget(volume, staged.choice), staged.moment).map(capitalize),
    ...describeOldData(view, volume, nodeId, setAside),
    ...interruptedNote,
    ...aheadNotes,
    ...describeVolumesOnOtherNodes(view, volume, nodeId),
  ];
  return {
    message: [summary, ...notes].join('. '),
    change: (stored, view) => {
      checkStillNeeded(view, stored);
      const next = withRestoredData(run, staged, { setAside, mark })(stored, view);
      if (!operation.automatic) return next;
      return withBackupStatus(next, {
        automatic_restore: summarizeAutomaticRestore(view, stored, staged, clock.now()),
      });
    },
  };
}

/** `volume` is the record before the restore. */
function summarizeAutomaticRestore(
  view: StoreView,
  volume: Volume,
  { backup, choice, log, moment, passedOver, matchesCompanions }: StagedBackup,
  now: Millis,
): BackupStatus['automatic_restore'] {
  const { last_snapshot, last_good_at, suspect } = selectBackupsInTarget(volume, choice).backup_status;
  return {
    ended_at: formatRfc3339(now),
    // A round that has found nothing changed renews the last backup without a new snapshot.
    backup_at: !log && backup.snapshot === last_snapshot ? last_good_at : moment,
    lost_at: formatRfc3339(findLossTime(view, volume) ?? now),
    has_skipped: Boolean(passedOver ?? matchesCompanions) || (!log && suspect !== null),
    is_node_removed: !view.nodes.get(volume.node_id),
  };
}

/** Whether the restore is automatic, and no other volume of its tasks has left the lost node yet. */
const mayBeAbandoned = (view: StoreView, volume: Volume): boolean =>
  Boolean(volume.operation?.automatic) && !mustFollowRestoredCompanion(view, volume);

export type StagedData = Pick<StagedBackup, 'staging' | 'moment'> & { choice: BackupChoice | null };

/**
 * Returns the change that records the restored data as the true copy, and ends the volume's archived WAL history
 * (chain). `staged.choice` says which backup was restored, and `staged.moment` is the time of its data. `clones` is the
 * state for the volumes of a database's standbys.
 */
export const withRestoredData =
  ({ operation, clock }: SingleVolumeRun, staged: StagedData, { setAside, mark }: AdoptionResult): VolumeChange =>
  (stored, view) => {
    const now = formatRfc3339(clock.now());
    // The old copy is stale if a user has agreed to give up its data (`replace`), and its node is not lost. Otherwise
    // it is split: a lost node has what was written since the backup, and its task may still be writing. That also
    // holds if the node has returned meanwhile, since nobody has agreed to give up those writes.
    const oldCopyState = operation.replace && !isNodeGone(view, stored.node_id) ? markStale(now) : markSplit('lost');
    const restoredVolume = stored.host_folder
      ? withRestoredFolder(stored, withFormerHost(view, stored, stored.host_folder), operation.node_id)
      : withFilledCopy(withNewerCopiesSplit(view, stored, staged.moment), {
          nodeId: operation.node_id,
          mark,
          setAside,
          oldCopy: oldCopyState,
          clones: stored.missing === 'present' ? oldCopyState : markSplit('lost'),
          now,
        });
    return withBothStatuses(withChainEnded(restoredVolume, 'it was restored'), {
      restored: staged.choice,
      restore_failure: '',
      has_other_data: false,
      is_backup_due: false,
      automatic_restore: null,
    });
  };

/**
 * For a database with continuous archiving: uploads the WAL of the data that is about to be replaced, so that its last
 * commits can be restored too. Failures are ignored.
 */
export async function archiveLastCommits(
  { volume, view, clock, signal }: SingleVolumeRun,
  { callNode }: StageOptions,
): Promise<void> {
  const stored = view.volumes.get(volume.id);
  if (stored?.backup_status.archive && isNodeUp(view, stored.node_id))
    await Promise.allSettled([flushArchive({ view, callNode, clock, signal }, stored)]);
}

/**
 * If the true copy is lost, marks the copies that are newer than the backup (taken at `time`) as split. They counted as
 * stale only because the true copy had their writes, which the backup may lack. A stale copy's writes up to
 * `settled_at` (or else `since`) are in the true copy, or were given up.
 */
function withNewerCopiesSplit(view: StoreView, volume: Volume, time: string): Volume {
  if (volume.missing === 'present' && !isNodeGone(view, volume.node_id)) return volume;
  const isNewer = ({ state, settled_at, since }: VolumeCopy): boolean =>
    state !== 'split' && parseTime(settled_at || since) > parseTime(time);
  return { ...volume, copies: volume.copies.map((copy) => (isNewer(copy) ? { ...copy, ...markSplit('lost') } : copy)) };
}

export async function adoptStagingVolume(
  run: SingleVolumeRun,
  staging: string,
  { callNode }: StageOptions,
): Promise<AdoptionResult> {
  const { volume, operation, view, signal } = run;
  // A restore on the same node keeps the mark, so that the copy is still recognized if the managers fail to store the
  // restore's result.
  const mark = (operation.node_id === volume.node_id && volume.mark) || run.mark;
  const request = { volume: volume.name, staging, labels: computeVolumeLabels(view, volume), mark };
  try {
    if (volume.host_folder) {
      const folderRestore = buildFolderRestore(run, volume.host_folder, staging);
      return { ...(await callNode(operation.node_id, 'folder-adopt', folderRestore, { signal })), mark: '' };
    }
    const result = await callNode(operation.node_id, 'staging-adopt', request, { signal });
    return { setAside: result.setAside, mark: result.mark === mark ? mark : '' };
  } catch (error) {
    if (!hasCode(error, 'NODE_CALL_BROKEN') || operation.node_id !== volume.node_id) throw error;
    throw swarmError(
      'RESTORE_UNCLEAR',
      { why: getErrorMessage(error), left: describePossibleReplacement(run) },
      { cause: error },
    );
  }
}

const describePossibleReplacement = ({ volume: { name, host_folder } }: SingleVolumeRun): string =>
  host_folder
    ? `if it has replaced the data, the old data is at a path that begins with ${host_folder.path}.old-`
    : `if it has replaced the data, "swarm volume ls" shows the old data in a volume whose name begins with ${name}.old-`;

/** A restore may take hours, in which somebody may have drained the node or changed a constraint. */
function checkNodeStillFits(view: StoreView, volume: Volume, nodeId: string): void {
  const node = resolveNode(view, nodeId);
  const reason =
    explainUnfitRestoreNode(view, volume, node) ??
    (mayBeAbandoned(view, volume) ? explainUnstartableTasks(view, volume, node) : undefined);
  if (reason !== undefined) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: reason });
}

/** Cancels an automatic restore if the node or a standby has returned with newer data than the backup's. */
function checkStillNeeded(view: StoreView, volume: Volume): void {
  const reason = volume.operation?.automatic ? explainRestoreCancellation(view, volume) : undefined;
  if (reason !== undefined) throw swarmError('CANCELLED', { why: reason });
}

/**
 * Returns the volume object after a failed restore. If the adoption has begun, the node may have the restored data
 * under the volume's name. That copy is recorded as stale, so that no task starts on it, and as `undated`, since the
 * age of its data is unknown.
 */
export function withRestoreFailure(volume: Volume, message: string): Volume {
  const operation = must(volume.operation, 'the operation that fails');
  const { automatic, node_id, progress, requested_at: since } = operation;
  const mayHaveCopy = progress?.phase === 'adopting' && node_id !== volume.node_id && !findCopyOnNode(volume, node_id);
  const next =
    mayHaveCopy && !volume.host_folder
      ? withCopy(volume, { node_id, state: 'stale', since, mark: getAttemptMark(operation), undated: true })
      : volume;
  return withBackupStatus(next, automatic ? { restore_failure: message } : {});
}

/**
 * Returns the labels with which a task would create the volume, and the label of the stack that it belongs to
 * (`creator`). The "bound" services are those that the volume ties to its node.
 */
function computeVolumeLabels(view: StoreView, volume: Volume): Record<string, string> {
  const { name, creator } = volume;
  const futureTasks = listBoundServices(view, volume).map(({ spec }) => buildFirstSlotTask(spec));
  const mounts = [...futureTasks, ...view.tasks.byVolume(name)].flatMap((task) =>
    task.spec.container_spec.mounts.filter(
      ({ type, source }) => type === 'volume' && resolveNodeIndependentVolumeName(source, task) === name,
    ),
  );
  return { ...mounts.at(-1)?.volume_options?.labels, ...(creator !== '' && { [STACK_LABEL]: creator }) };
}

/**
 * Returns the locations (NODE:VOLUME) of the data that the restore has replaced. If `missing` is 'gone', the old node
 * no longer has any.
 */
export function listOldDataLocations(
  view: StoreView,
  { name, node_id: oldNodeId, has_data, missing, host_folder }: Volume,
  nodeId: string,
  setAside: string,
): string[] {
  const locations = setAside === '' ? [] : [`${formatNodeName(view, nodeId)}:${setAside}`];
  if (hasTaskData({ has_data, host_folder }) && missing !== 'gone' && oldNodeId !== nodeId && view.nodes.get(oldNodeId))
    locations.unshift(`${formatNodeName(view, oldNodeId)}:${formatRecordName({ name, host_folder })}`);
  return locations;
}

function describeOldData(view: StoreView, volume: Volume, nodeId: string, setAside: string): string[] {
  const { node_id: oldNodeId, has_data } = volume;
  const locations = listOldDataLocations(view, volume, nodeId, setAside);
  if (locations.length === 0) return [];
  const isOldNodeDown = has_data && oldNodeId !== nodeId && view.nodes.get(oldNodeId)?.status.state === 'down';
  return [
    `The old data stays in ${locations.join(' and ')} until you remove it`,
    ...(isOldNodeDown && !volume.host_folder
      ? [`A task may still write to it on ${formatNodeName(view, oldNodeId)}, so the volume is split`]
      : []),
  ];
}

/** Describes the other volumes that the same tasks mount, and that are not on the node yet. */
function describeVolumesOnOtherNodes(view: StoreView, volume: Volume, nodeId: string): string[] {
  return listCompanionVolumes(view, volume)
    .filter((other) => other.has_data && getFutureNodeId(other) !== nodeId)
    .map((other) => {
      const [ref, node] = [formatStoredVolumeRef(view, other), formatNodeName(view, nodeId)].map(shellQuote);
      const command = isNodeGone(view, other.node_id) ? `restore ${ref} --node ${node}` : `move ${ref} ${node}`;
      return `Its tasks also need ${formatRecordName(other)} there: use "swarm volume ${command}"`;
    });
}
