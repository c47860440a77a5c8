/**
 * Chooses the target, the repository and the backup that a restore uses. A backup is "suspect" if it is empty, or much
 * smaller than the last good one. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { bytesSize } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { someOf } from '../../../lib/some-of.js';
import type { Repository, StoredBackup } from '../../../model/volume/calls/backup.js';
import type { RepositoryName } from '../../../model/volume/repository.js';
import { toSecond } from '../../../model/volume/spans.js';
import { shortSnapshot } from '../../../model/volume/suspect.js';
import type { BackupChoice, BackupTarget, Volume, VolumeOperation } from '../../../proto/types.js';
import { resolveBackupTarget } from '../../rules/objects/resolve.js';
import { refOf, shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { clusterIdOf, isNew } from './repository.js';

/** Returns the named target, or else that of the volume's policy, or else the only one. */
export function targetFor(view: StoreView, volume: Volume | undefined, ref: string): BackupTarget {
  const meant = ref || volume?.policy.backup?.target;
  if (meant) return resolveBackupTarget(view, meant);
  const [only, ...others] = view.backupTargets.values();
  if (only && others.length === 0) return only;
  const expected = only ? 'name one with --target' : 'create one with "swarm volume target create"';
  throw swarmError('MISSING_FIELD', { field: 'the target of the backups', expected });
}

/** Returns the name of the only target with a schedule for the managers' backups, or "". */
export function targetOfManagers({ backupTargets }: StoreView): string {
  const [only, ...others] = [...backupTargets.values()].filter(({ spec }) => spec.managers_schedule !== '');
  return only && others.length === 0 ? only.spec.name : '';
}

/** Returns the record of the volume that the backup was made from, if the store has one. */
export const originOf = (view: StoreView, volume: Volume, { volume_id: id }: BackupChoice): Volume | undefined =>
  id === '' || id === volume.id ? volume : view.volumes.get(id);

/**
 * Returns the record whose x-backup applies. A volume without one, such as a new copy, uses that of the backup's
 * origin.
 */
export const withPolicyFor = (view: StoreView, volume: Volume, choice: BackupChoice): Volume =>
  volume.policy.backup ? volume : (originOf(view, volume, choice) ?? volume);

export const repositoryOf = (view: StoreView, volume: Volume, choice: BackupChoice): Repository => ({
  target: targetFor(view, withPolicyFor(view, volume, choice), choice.target).spec,
  clusterId: choice.cluster_id || clusterIdOf(view),
  volumeId: choice.volume_id || volume.id,
});

/**
 * Finds a repository among those of a target. `requested.clusterId` may be an id prefix. Data of another cluster is
 * never used unless the user names that cluster. Throws BACKUP_NONE, which says what the target has instead.
 */
export function findRepository(target: string, all: readonly RepositoryName[], wanted: RepositoryName): RepositoryName {
  const ofVolume = all.filter(({ volumeId }) => volumeId === wanted.volumeId);
  const found = ofVolume.filter(({ clusterId }) => clusterId.startsWith(wanted.clusterId));
  if (found[0] && found.length === 1) return found[0];
  if (found.length > 1) throw ambiguous('cluster', wanted.clusterId, found.length);
  const suggestion =
    ofVolume.length > 0
      ? `. It has some from other clusters: use ${someOf(ofVolume.map(({ clusterId }) => `--cluster ${clusterId}`))}`
      : `. "swarm volume backups --target ${target}" shows what it has`;
  const what = `backup of ${wanted.volumeId} from the cluster ${wanted.clusterId}`;
  throw swarmError('BACKUP_NONE', { target, what }, { suggestion });
}

/** The parameters of a restore or a restore test. */
export type RestoreRequest = Pick<VolumeOperation, 'kind' | 'automatic' | 'node_id'> & { backup: BackupChoice };

export interface Chosen {
  backup: StoredBackup;
  /** A later backup that an automatic restore has skipped because it is suspect. */
  passedOver?: Suspect;
}
type Suspect = Pick<StoredBackup, 'snapshot' | 'bytes'>;

/**
 * `backups` are sorted oldest first, and include suspect ones. If the last backup is suspect, only a user can know
 * whether it or the last good one has the right data, so this throws BACKUP_SUSPECT unless the restore is automatic.
 * Also throws BACKUP_NONE.
 */
export function chooseBackup(
  view: StoreView,
  volume: Volume,
  request: RestoreRequest,
  backups: readonly StoredBackup[],
): Chosen {
  const repository = repositoryOf(view, volume, request.backup);
  const { snapshot, at } = request.backup;
  if (snapshot !== '') return { backup: findBackup(repository, backups, snapshot) };
  const good = backups.filter(({ suspect }) => !suspect);
  if (at !== '') return { backup: lastBefore(repository, good, at) };
  const last = backups.at(-1);
  // The volume's record takes precedence: an older node lists no suspect backups, and clock skew between nodes may sort
  // one before a good backup.
  const recorded = isNew(volume.backup_status, repository) ? null : volume.backup_status.suspect;
  const suspect = recorded ?? (last?.suspect ? last : undefined);
  const [full, listed] = [good.at(-1), backups.find((each) => each.snapshot === suspect?.snapshot)];
  // If both are base backups of the same WAL history (chain), replaying the WAL leads to the same data.
  if (!suspect || (full?.base && full.base.chain === listed?.base?.chain))
    return { backup: findBackup(repository, good, '') };
  if (request.automatic) return { backup: findBackup(repository, good, ''), passedOver: suspect };
  const command = (backup: StoredBackup): string => restoreCommand(view, volume, request, backup);
  const choices = [
    full
      ? `For the last good one, with ${bytesSize(full.bytes)} from ${toSecond(full.time)}, use ${command(full)}`
      : 'There is no good one',
    ...(full?.base ? ['For that one and its WAL, give a time with --at instead'] : []),
    ...(listed ? [`For the suspect one, use ${command(listed)}`] : []),
  ].join('. ');
  throw swarmError('BACKUP_SUSPECT', { name: repository.volumeId, size: bytesSize(suspect.bytes), choices });
}

/** Returns the command line that repeats `request` with this backup. */
function restoreCommand(view: StoreView, volume: Volume, request: RestoreRequest, { snapshot }: StoredBackup): string {
  const { target, clusterId, volumeId } = repositoryOf(view, volume, request.backup);
  const words = [
    ...(request.kind === 'test' ? ['--test'] : []),
    ...(request.node_id === volume.node_id ? [] : ['--node', shownNode(view, request.node_id)]),
    ...(target.name === volume.policy.backup?.target ? [] : ['--target', target.name]),
    ...(clusterId === clusterIdOf(view) ? [] : ['--cluster', clusterId]),
    ...(volumeId === volume.id ? [] : ['--from', volumeId]),
    ...['--snapshot', shortSnapshot(snapshot), refOf(view, volume)],
  ];
  return `"swarm volume restore ${words.map(shellQuote).join(' ')}"`;
}

/**
 * Finds a backup by `snapshot`, an id prefix, or returns the last one for "". `backups` are sorted oldest first. Throws
 * BACKUP_NONE.
 */
function findBackup(
  { target, volumeId }: Repository,
  backups: readonly StoredBackup[],
  snapshot: string,
): StoredBackup {
  const found = backups.filter((backup) => backup.snapshot.startsWith(snapshot));
  if (snapshot !== '' && found.length > 1) throw ambiguous('backup', snapshot, found.length);
  const backup = found.at(-1);
  if (backup) return backup;
  const what = snapshot === '' ? `complete backup of ${volumeId}` : `backup ${snapshot} of ${volumeId}`;
  throw swarmError('BACKUP_NONE', { target: target.name, what });
}

/**
 * Returns the last backup that ended before `at`. If there is none, returns the first base backup, so that the WAL
 * search can report which times are restorable. Throws BACKUP_NONE.
 */
function lastBefore({ target, volumeId }: Repository, backups: readonly StoredBackup[], at: string): StoredBackup {
  const backup =
    backups.findLast(({ time, base }) => parseTime(base?.ended ?? time) <= parseTime(at)) ??
    backups.find(({ base }) => base);
  if (backup) return backup;
  const what = `complete backup of ${volumeId} from before ${toSecond(at)}`;
  const suggestion = backups[0] ? `. The first one is from ${toSecond(backups[0].time)}` : '';
  throw swarmError('BACKUP_NONE', { target: target.name, what }, { suggestion });
}

const ambiguous = (kind: string, ref: string, count: number): Error => swarmError('AMBIGUOUS', { kind, ref, count });
