/**
 * Lists backup sets. The cluster does not store them: each backup set is a snapshot of restic in a backup target, and
 * the snapshot's tags describe it. A target is a place off the nodes (S3, SFTP or a folder), which is read through a
 * call to a node.
 *
 * In a backup set, `release` is the name of the stack's revision, and `suspect` means that data had shrunk or was
 * replaced. `ancestors` are the clusters from whose backup sets the stack was once restored, and `fork_times` the times
 * of those backup sets.
 */
import { parseTime } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import {
  findStackBackupPolicy,
  formatBackupSetRepositoryId,
  parseBackupSetRepositoryId,
} from '../../../model/stack/backup.js';
import { listPins } from '../../../model/stack/pinned-sets.js';
import { isBuiltIn, BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import type { ResticRepository, BackupSetTags } from '../../../model/volume/calls/backup.js';
import { isSetReachable } from '../../../model/volume/held.js';
import type { ListBackupSetsRequest } from '../../../proto/gen/swarm/v1/ListBackupSetsRequest.js';
import type { ListBackupSetsResponse } from '../../../proto/gen/swarm/v1/ListBackupSetsResponse.js';
import type { BackupSet, BackupTarget } from '../../../proto/types.js';
import { listCurrentRepositories } from '../../data/backups/built-in/records.js';
import { listAllTargets, resolveAnyTarget, toHeldRepository } from '../../data/backups/built-in/target.js';
import type { RepositoryCaller } from '../../data/backups/repository.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the restic repository that holds a backup set. Repositories are addressed by cluster id and volume id, so a
 * stack's backup sets use a pseudo volume id that is derived from the stack's name.
 */
export const getBackupSetRepository = (
  view: StoreView,
  { target, cluster_id, stack }: BackupSet,
): ResticRepository => ({
  target: resolveAnyTarget(view, target).spec,
  clusterId: cluster_id,
  volumeId: formatBackupSetRepositoryId(stack),
});

/** Returns those to which a new set goes. The built-in target may keep it on two nodes. */
export const listSetDestinations = (view: StoreView, set: BackupSet): ResticRepository[] =>
  isBuiltIn(set)
    ? listCurrentRepositories(view, formatBackupSetRepositoryId(set.stack)).map((record) =>
        toHeldRepository(view, record),
      )
    : [getBackupSetRepository(view, set)];

/** Returns the ids of the held repositories with the volumes' latest backups. That of a lost one matches no record. */
export const listVolumeRepositories = (view: StoreView, set: BackupSet, volumes: readonly { id: string }[]): string[] =>
  (isBuiltIn(set) ? volumes : [])
    .filter(({ id }) => !set.missing_volumes.some((missing) => missing.id === id))
    .map(({ id }) => listCurrentRepositories(view, id)[0]?.id ?? 'lost');

export const toBackupSetTags = (
  {
    id,
    stack,
    time,
    revision,
    release,
    bytes,
    ancestors,
    fork_times,
    missing_volumes,
    uncovered,
    base_sets,
  }: BackupSet,
  volumeRepositories: readonly string[] = [],
  setRepositories: readonly string[] = [],
): BackupSetTags => ({
  ...{ id, stack, time, release },
  revision: String(revision),
  bytes: String(bytes),
  ancestors: ancestors.join('+'),
  forks: Object.entries(fork_times)
    .map((fork) => fork.join('@'))
    .join('+'),
  ...(missing_volumes.length > 0 && { missing: missing_volumes.map((volume) => volume.id).join('+') }),
  ...(uncovered.length > 0 && {
    uncovered: uncovered.map((data) => Buffer.from(data.id).toString('base64url')).join('+'),
  }),
  ...(base_sets.length > 0 && { bases: base_sets.join('+') }),
  ...(volumeRepositories.length > 0 && { held: volumeRepositories.join('+') }),
  ...(setRepositories.length > 0 && { homes: setRepositories.join('+') }),
});

const parseCountTag = (tag = ''): number => (/^\d{1,15}$/.test(tag) ? Number(tag) : 0);

/** Paths may have any character, so they are encoded. */
const parseUncoveredTag = (tag = ''): BackupSet['uncovered'] =>
  tag
    .split('+')
    .filter(Boolean)
    .map((encoded) => ({
      id: Buffer.from(encoded, 'base64url').toString(),
      reason: '',
      backup_time: '',
      is_skipped: false,
      label: '',
    }));

const parseForkTimes = (tag: string): BackupSet['fork_times'] =>
  Object.fromEntries([...tag.matchAll(/([^+@]+)@([^+]+)/g)].map(([, cluster = '', time = '']) => [cluster, time]));

/** Throws REPOSITORY_MISSING, and the errors of the target. */
export async function listBackupSetsInRepository(
  { callNode, nodeId, signal }: RepositoryCaller,
  repository: ResticRepository,
  { isForBackup = false } = {},
): Promise<BackupSet[]> {
  const { backups } = await callNode(nodeId, 'backup-list', { repository, withSuspect: true, isForBackup }, { signal });
  const location = {
    target: repository.target.name,
    cluster_id: repository.clusterId,
    stack: parseBackupSetRepositoryId(repository.volumeId) ?? '',
  };
  return backups.flatMap(({ kind, set: tags, snapshot, suspect = false }) => {
    if (kind !== 'set' || !tags) return [];
    const { id, time = '', revision, release = '', bytes, ancestors = '', forks = '', missing = '' } = tags;
    if (Number.isNaN(parseTime(time))) return [];
    const counts = { revision: parseCountTag(revision), bytes: parseCountTag(bytes) };
    return {
      ...location,
      ...counts,
      id,
      snapshot,
      time,
      release,
      suspect,
      ancestors: ancestors.split('+').filter(Boolean),
      fork_times: parseForkTimes(forks),
      missing_volumes: missing
        .split('+')
        .filter(Boolean)
        .map((id) => ({ id, reason: '', backup_time: '', is_skipped: false, label: '' })),
      uncovered: parseUncoveredTag(tags['uncovered']),
      base_sets: (tags['bases'] ?? '').split('+').filter(Boolean),
      is_unreachable: false,
      pin: null,
      volume_repositories: tags['held']?.split('+') ?? [],
      set_repositories: tags['homes']?.split('+') ?? [],
    };
  });
}

/** A repository that cannot be read causes a warning, and does not hide the sets in other repositories. */
export async function listBackupSets(
  view: StoreView,
  caller: RepositoryCaller,
  request: ListBackupSetsRequest,
): Promise<ListBackupSetsResponse> {
  const { callNode, clock, nodeId, signal } = caller;
  const isRequested = (stack: string | undefined): boolean =>
    stack !== undefined && [stack, ''].includes(request.stack);
  const repositories: ResticRepository[] = [];
  const warnings: string[] = [];
  for (const { spec: target } of selectTargets(view, request)) {
    const found = await callNode(nodeId, 'target-list', { target }, { signal }).catch((error: unknown) => {
      if (signal.aborted || !readsSecondarySets(view, request)) throw error;
      warnings.push(`cannot read the backup sets in ${target.name}: ${getErrorMessage(error)}`);
      return { repositories: [] };
    });
    for (const name of found.repositories)
      if (isRequested(parseBackupSetRepositoryId(name.volumeId))) repositories.push({ ...name, target });
  }
  const setsByRepository = await mapConcurrently(repositories, limits.backup_lists_max, (repository) =>
    listBackupSetsInRepository(caller, repository).catch((error: unknown) => {
      signal.throwIfAborted();
      // The target's index may still list the folder of an old cluster that a user has deleted.
      if (!hasCode(error, 'REPOSITORY_MISSING'))
        warnings.push(`cannot read the backup sets of the cluster ${repository.clusterId}: ${getErrorMessage(error)}`);
      return [];
    }),
  );
  // Remove duplicates: a new leader may have stored a set a second time.
  const sets = new Map(
    setsByRepository.flat().map((set) => {
      const pin = listPins(view.stackBackups.get(set.stack), clock.now()).findLast((each) => each.set === set.id);
      return [`${set.cluster_id} ${set.id}`, { ...set, is_unreachable: !isSetReachable(view, set), pin: pin ?? null }];
    }),
  );
  return { sets: [...sets.values()].sort((a, b) => parseTime(a.time) - parseTime(b.time)), warnings };
}

const readsSecondarySets = (view: StoreView, { stack, target }: ListBackupSetsRequest): boolean =>
  target === '' && Boolean(view.stackBackups.get(stack)?.secondary);

/**
 * Returns the targets to search: the requested one, those of the stack's sets, or else all that have a recovery
 * key. Throws NOT_FOUND, MISSING_FIELD.
 */
export function selectTargets(view: StoreView, { stack, target }: ListBackupSetsRequest): BackupTarget[] {
  const policy = findStackBackupPolicy(view.services.byStack(stack), view.cluster());
  // Until its first default set, a stack may be waiting for the restore of an earlier one from any target.
  const hasSets = !isBuiltIn(policy) || Boolean(view.stackBackups.get(stack)?.status.holder_ids.length);
  const targetName = target || (hasSets && policy?.target);
  const secondary = readsSecondarySets(view, { stack, target }) ? [BUILT_IN_TARGET] : [];
  if (targetName) return [...new Set([targetName, ...secondary])].map((name) => resolveAnyTarget(view, name));
  const allTargets = listAllTargets(view);
  if (allTargets.length === 0)
    throw swarmError('MISSING_FIELD', {
      field: 'the target of the backups',
      expected: 'create it with "swarm backup-target create"',
    });
  const hasKey = ({ recovery_keys }: BackupTarget): boolean => recovery_keys.length > 0;
  return [...view.backupTargets.values()].some(hasKey) ? allTargets.filter(hasKey) : allTargets;
}
