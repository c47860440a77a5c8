/** Finds the volumes of a stack that have later writes than the backup from which one volume is restored. */
import { SwarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isBeingRestored } from '../../../model/volume/activity.js';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { findJointBackup } from '../../../model/volume/joint-backup.js';
import { selectNewestBackups, listPastOperations } from '../../../model/volume/secondary-backups.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupChoice, Volume, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { listBoundServices } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { SingleVolumeRun } from '../volumes/run.js';
import { chooseBackup, resolveRepository, findNewestTargetName } from './choice.js';
import { chooseNodeToReadTarget, isNodeGone, listCompanionVolumes } from './nodes.js';

/** Returns a sentence that names them, if there are any. `backup` is the restored one. */
export async function describeVolumesAhead(
  run: SingleVolumeRun,
  callNode: CallNode,
  backup: StoredBackup,
): Promise<string[]> {
  const { view, volume } = run;
  const round = findRound(volume, backup.snapshot);
  const isOfSameMoment = async (other: Volume, choice: BackupChoice): Promise<boolean> => {
    const { restored, last_snapshot } = other.backup_status;
    if (round) return findRound(other, restored?.snapshot ?? (choice.snapshot || last_snapshot))?.id === round.id;
    // Restored managers do not know the later rounds, but the backups name their set.
    return backup.set !== undefined && (await fetchSetId(run, callNode, other, choice)) === backup.set.id;
  };
  const others = listRelatedVolumes(view, volume)
    .filter(({ policy }) => policy.on_loss !== 'empty')
    .map((other) => ({ other: selectNewestBackups(other, view.nodes), choice: findRestoredBackup(view, other) }));
  const names: string[] = [];
  for (const { other, choice } of others)
    if (!choice || !(await isOfSameMoment(other, choice))) names.push(formatRecordName(other));
  if (names.length === 0) return [];
  return [`The data in ${formatShortList(names)} is not of that moment, and may be ahead of it`];
}

/** Returns undefined if the backup is in no set, or cannot be found. That must not fail the restore of another volume. */
async function fetchSetId(
  { view, signal }: SingleVolumeRun,
  callNode: CallNode,
  volume: Volume,
  choice: BackupChoice,
): Promise<string | undefined> {
  try {
    const request = { repository: resolveRepository(view, volume, choice), withSuspect: true };
    const { id: node_id } = chooseNodeToReadTarget(view);
    const { backups } = await callNode(node_id, 'backup-list', request, { signal });
    const { backup } = chooseBackup(
      view,
      volume,
      { kind: 'restore', automatic: true, node_id, backup: choice },
      backups,
    );
    // A database goes on to the end of its WAL.
    return backup.base && choice.snapshot === '' ? undefined : backup.set?.id;
  } catch (error) {
    if (signal.aborted || !(error instanceof SwarmError)) throw error;
    return undefined;
  }
}

/** Returns the other volumes with data that the volume's tasks or stacks use. */
function listRelatedVolumes(view: StoreView, volume: Volume): Volume[] {
  const listStacks = (each: Volume): string[] =>
    listBoundServices(view, each).flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []);
  const stacks = listStacks(volume);
  const companions = listCompanionVolumes(view, volume).map(({ id }) => id);
  return [...view.volumes.values()].filter(
    (other) =>
      other.id !== volume.id &&
      other.has_data &&
      other.in_use &&
      (companions.includes(other.id) || listStacks(other).some((stack) => stacks.includes(stack))),
  );
}

/** Returns the last operation that has stored the snapshot, or has found the data unchanged since. */
const findRound = (volume: Volume, snapshot: string): VolumeOperation | undefined =>
  listPastOperations(volume).findLast(
    ({ kind, backup }) => kind === 'backup' && snapshot !== '' && backup?.snapshot.startsWith(snapshot),
  );

/** Returns the backup that the volume was just restored from, or is about to be. Undefined if it keeps its data. */
function findRestoredBackup(view: StoreView, record: Volume): BackupChoice | undefined {
  const volume = selectNewestBackups(record, view.nodes);
  const { policy, node_id, backup_status: status } = volume;
  const willBeRestored = isBeingRestored(volume) || (policy.on_loss === 'restore' && isNodeGone(view, node_id));
  if (status.restored) return status.restored;
  const target = findNewestTargetName(view, record);
  return willBeRestored
    ? makeBackupChoice({ target, snapshot: findJointBackup(volume, view)?.snapshot ?? '' })
    : undefined;
}
