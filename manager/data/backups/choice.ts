/**
 * Chooses the backup target, the restic repository and the backup that the restore of a volume uses. A backup is
 * "suspect" if it is empty, or much smaller than the last good one. `BackupChoice` holds the user's selection. In it, a
 * field that is "" means the default: this volume, this cluster, its usual target, the last backup. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { BUILT_IN_TARGET, isBuiltIn } from '../../../model/volume/built-in.js';
import type { ResticRepository, StoredBackup } from '../../../model/volume/calls/backup.js';
import { findJointBackup, outweighsJointBackup } from '../../../model/volume/joint-backup.js';
import type { RepositoryName } from '../../../model/volume/repository.js';
import { selectBackupsInTarget, selectNewestBackups } from '../../../model/volume/secondary-backups.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { shortenSnapshotId } from '../../../model/volume/suspect.js';
import { hasUsedTarget } from '../../../model/volume/target-passwords.js';
import type { BackupChoice, BackupTarget, Volume, VolumeOperation } from '../../../proto/types.js';
import { formatStoredVolumeRef, formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { buildBuiltInTarget, resolveAnyTarget } from './built-in/target.js';
import { getClusterId, isNewRepository } from './repository.js';

/**
 * Returns the target of the volume's policy. After a change to or from default backups, the last good backup is in the
 * former one until the next has ended.
 */
export function findLastTargetName(view: StoreView, volume: Volume): string | undefined {
  const { policy, backup_status: status } = volume;
  if (status.holder_ids.length > 0) return BUILT_IN_TARGET;
  const hasFormerTarget = isBuiltIn(policy.backup) && (status.last_good_at !== '' || status.restored !== null);
  const former = hasFormerTarget
    ? [...view.backupTargets.values()].find((each) => hasUsedTarget(volume, each))
    : undefined;
  return former?.spec.name ?? policy.backup?.target;
}

/** Returns the target to name in the choice of the newest backup: the built-in one for a secondary backup, or else "". */
export const findNewestTargetName = (view: StoreView, volume: Volume): string =>
  selectNewestBackups(volume, view.nodes).backup_status === volume.secondary?.status ? BUILT_IN_TARGET : '';

/** Returns the named target, or else that of the volume, or else the only one. */
export function resolveTarget(view: StoreView, volume: Volume | undefined, ref: string): BackupTarget {
  const name = ref || (volume && findLastTargetName(view, volume));
  if (name) return resolveAnyTarget(view, name);
  const [only, ...others] = view.backupTargets.values();
  if (only && others.length === 0) return only;
  if (!only && view.heldRepositories.size > 0) return buildBuiltInTarget(view);
  const expected = only ? 'name one with --target' : 'create one with "swarm backup-target create"';
  throw swarmError('MISSING_FIELD', { field: 'the target of the backups', expected });
}

/** Returns the name of the only target with a schedule for backups of the managers' state, or "". */
export function findManagersTargetName({ backupTargets }: StoreView): string {
  const [only, ...others] = [...backupTargets.values()].filter(({ spec }) => spec.managers_schedule !== '');
  return only && others.length === 0 ? only.spec.name : '';
}

/** Returns the volume that the backup was made from, if the cluster still has that volume. */
export const findBackupOrigin = (
  view: StoreView,
  volume: Volume,
  { volume_id: id }: BackupChoice,
): Volume | undefined => (id === '' || id === volume.id ? volume : view.volumes.get(id));

/**
 * Returns the volume whose backup policy (`x-backup` in a stack file) applies. A volume without a policy, such as a new
 * copy, uses that of the volume that the backup was made from.
 */
export const findPolicyVolume = (view: StoreView, volume: Volume, choice: BackupChoice): Volume =>
  volume.policy.backup ? volume : (findBackupOrigin(view, volume, choice) ?? volume);

export const resolveRepository = (view: StoreView, volume: Volume, choice: BackupChoice): ResticRepository => ({
  target: resolveTarget(view, findPolicyVolume(view, volume, choice), choice.target).spec,
  clusterId: choice.cluster_id || getClusterId(view),
  volumeId: choice.volume_id || volume.id,
});

/**
 * Finds a repository among those of a target. `requested.clusterId` may be an id prefix. Data of another cluster is
 * never used unless the user names that cluster. Throws BACKUP_NONE, which says what the target has instead.
 */
export function findRepository(
  target: string,
  all: readonly RepositoryName[],
  requested: RepositoryName,
): RepositoryName {
  const volumeRepositories = all.filter(({ volumeId }) => volumeId === requested.volumeId);
  const matches = volumeRepositories.filter(({ clusterId }) => clusterId.startsWith(requested.clusterId));
  if (matches[0] && matches.length === 1) return matches[0];
  if (matches.length > 1) throw createAmbiguousError('cluster', requested.clusterId, matches.length);
  const suggestion =
    volumeRepositories.length > 0
      ? `. It has some from other clusters: use ${formatShortList(volumeRepositories.map(({ clusterId }) => `--cluster ${clusterId}`))}`
      : `. "swarm volume backups --target ${target}" shows what it has`;
  const what = `backup of ${requested.volumeId} from the cluster ${requested.clusterId}`;
  throw swarmError('BACKUP_NONE', { target, what }, { suggestion });
}

/** The parameters of a restore or a restore test. */
export type RestoreRequest = Pick<VolumeOperation, 'kind' | 'automatic' | 'node_id'> & { backup: BackupChoice };

export interface ChosenBackup {
  backup: StoredBackup;
  /** A later backup that an automatic restore has skipped because it is suspect. */
  passedOver?: SuspectBackupSummary;
  /** An automatic restore has skipped later good backups, which the other volumes of the task lack. */
  matchesCompanions?: true;
}
type SuspectBackupSummary = Pick<StoredBackup, 'snapshot' | 'bytes'>;

/**
 * `backups` are sorted oldest first, and include suspect ones. If the last backup is suspect, only a user can know
 * whether it or the last good one has the right data, so this throws BACKUP_SUSPECT unless the restore is automatic.
 * Also throws BACKUP_NONE.
 */
export function chooseBackup(
  view: StoreView,
  record: Volume,
  request: RestoreRequest,
  backups: readonly StoredBackup[],
): ChosenBackup {
  const repository = resolveRepository(view, record, request.backup);
  const volume = selectBackupsInTarget(record, { target: repository.target.name });
  const { snapshot, at } = request.backup;
  if (snapshot !== '') return { backup: findBackup(repository, backups, snapshot) };
  const good = backups.filter(({ suspect }) => !suspect);
  if (at !== '') return { backup: findLastBackupBefore(repository, good, at) };
  const last = backups.at(-1);
  // The suspect backup in the volume's stored status takes precedence over the list, since clock skew between nodes may
  // sort a suspect backup before a good one.
  const recordedSuspect = isNewRepository(volume.backup_status, repository) ? null : volume.backup_status.suspect;
  const suspect = recordedSuspect ?? (last?.suspect ? last : undefined);
  const [lastGood, listedSuspect] = [good.at(-1), backups.find((each) => each.snapshot === suspect?.snapshot)];
  const joint = request.automatic ? findJointPart(view, volume, good) : undefined;
  if (joint && joint !== lastGood) return { backup: joint, matchesCompanions: true };
  // If the good and the suspect one are both PostgreSQL base backups (`base`) of the same WAL history (chain),
  // replaying the WAL leads to the same data.
  if (!suspect || (lastGood?.base && lastGood.base.chain === listedSuspect?.base?.chain))
    return { backup: findBackup(repository, good, '') };
  if (request.automatic) return { backup: findBackup(repository, good, ''), passedOver: suspect };
  const formatCommand = (backup: StoredBackup): string => formatRestoreCommand(view, volume, request, backup);
  const choices = [
    lastGood
      ? `For the last good one, with ${formatDockerBytes(lastGood.bytes)} from ${truncateToSecond(lastGood.time)}, use ${formatCommand(lastGood)}`
      : 'There is no good one',
    ...(lastGood?.base ? ['For that one and its WAL, give a time with --at instead'] : []),
    ...(listedSuspect ? [`For the suspect one, use ${formatCommand(listedSuspect)}`] : []),
  ].join('. ');
  throw swarmError('BACKUP_SUSPECT', { name: repository.volumeId, size: formatDockerBytes(suspect.bytes), choices });
}

/** The target may have far newer backups than the record knows, as after a restore of the managers. */
function findJointPart(view: StoreView, volume: Volume, good: readonly StoredBackup[]): StoredBackup | undefined {
  const joint = findJointBackup(volume, view);
  if (!joint || good.some(({ time }) => outweighsJointBackup(time, joint))) return undefined;
  return good.find(({ snapshot }) => snapshot === joint.snapshot);
}

/** Returns the command line that repeats `request` with this backup. */
function formatRestoreCommand(
  view: StoreView,
  volume: Volume,
  request: RestoreRequest,
  { snapshot }: StoredBackup,
): string {
  const { target, clusterId, volumeId } = resolveRepository(view, volume, request.backup);
  const args = [
    ...(request.kind === 'test' ? ['--test'] : []),
    ...(request.node_id === volume.node_id ? [] : ['--node', formatNodeName(view, request.node_id)]),
    ...(target.name === volume.policy.backup?.target ? [] : ['--target', target.name]),
    ...(clusterId === getClusterId(view) ? [] : ['--cluster', clusterId]),
    ...(volumeId === volume.id ? [] : ['--from', volumeId]),
    ...['--snapshot', shortenSnapshotId(snapshot), formatStoredVolumeRef(view, volume)],
  ];
  return `"swarm volume restore ${args.map(shellQuote).join(' ')}"`;
}

/**
 * Finds a backup by `snapshot`, an id prefix, or returns the last one for "". `backups` are sorted oldest first. Throws
 * BACKUP_NONE.
 */
export function findBackup(
  { target, volumeId }: ResticRepository,
  backups: readonly StoredBackup[],
  snapshot: string,
): StoredBackup {
  const matches = backups.filter((backup) => backup.snapshot.startsWith(snapshot));
  if (snapshot !== '' && matches.length > 1) throw createAmbiguousError('backup', snapshot, matches.length);
  const backup = matches.at(-1);
  if (backup) return backup;
  const what = snapshot === '' ? `complete backup of ${volumeId}` : `backup ${snapshot} of ${volumeId}`;
  throw swarmError('BACKUP_NONE', { target: target.name, what });
}

/**
 * Returns the last backup that ended before `at`. If there is none, returns the first base backup, so that the WAL
 * search can report which times are restorable. Throws BACKUP_NONE.
 */
export function findLastBackupBefore(
  { target, volumeId }: ResticRepository,
  backups: readonly StoredBackup[],
  at: string,
): StoredBackup {
  const backup =
    backups.findLast(({ time, base }) => parseTime(base?.ended ?? time) <= parseTime(at)) ??
    backups.find(({ base }) => base);
  if (backup) return backup;
  const what = `complete backup of ${volumeId} from before ${truncateToSecond(at)}`;
  const suggestion = backups[0] ? `. The first one is from ${truncateToSecond(backups[0].time)}` : '';
  throw swarmError('BACKUP_NONE', { target: target.name, what }, { suggestion });
}

const createAmbiguousError = (kind: string, ref: string, count: number): Error =>
  swarmError('AMBIGUOUS', { kind, ref, count });
