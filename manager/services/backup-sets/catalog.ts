/**
 * Lists backup sets (backups of whole stacks). The cluster does not store them: each set is a restic snapshot in a
 * backup target, and the snapshot's tags describe the set.
 */
import { parseTime } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { setsRepositoryOf, stackOfRepository, stackPolicyOf } from '../../../model/stack/backup.js';
import type { Repository, SetTags } from '../../../model/volume/calls/backup.js';
import type { ListBackupSetsRequest } from '../../../proto/gen/swarm/v1/ListBackupSetsRequest.js';
import type { ListBackupSetsResponse } from '../../../proto/gen/swarm/v1/ListBackupSetsResponse.js';
import type { BackupSet, BackupTarget } from '../../../proto/types.js';
import type { Caller } from '../../data/backups/repository.js';
import { resolveBackupTarget } from '../../rules/objects/resolve.js';
import type { StoreView } from '../../store/types.js';

export const repositoryOf = (view: StoreView, { target, cluster_id, stack }: BackupSet): Repository => ({
  target: resolveBackupTarget(view, target).spec,
  clusterId: cluster_id,
  volumeId: setsRepositoryOf(stack),
});

export const tagsOf = ({ id, stack, time, revision, release, bytes, ancestors, fork_times }: BackupSet): SetTags => ({
  ...{ id, stack, time, release },
  revision: String(revision),
  bytes: String(bytes),
  ancestors: ancestors.join('+'),
  forks: Object.entries(fork_times)
    .map((fork) => fork.join('@'))
    .join('+'),
});

const countIn = (tag = ''): number => (/^\d{1,15}$/.test(tag) ? Number(tag) : 0);

const forkTimesIn = (tag: string): BackupSet['fork_times'] =>
  Object.fromEntries([...tag.matchAll(/([^+@]+)@([^+]+)/g)].map(([, cluster = '', time = '']) => [cluster, time]));

/** Throws REPOSITORY_MISSING, and the errors of the target. */
export async function setsIn({ callNode, nodeId, signal }: Caller, repository: Repository): Promise<BackupSet[]> {
  const { backups } = await callNode(nodeId, 'backup-list', { repository, withSuspect: true }, { signal });
  const place = {
    target: repository.target.name,
    cluster_id: repository.clusterId,
    stack: stackOfRepository(repository.volumeId) ?? '',
  };
  return backups.flatMap(({ kind, set: tags, snapshot, suspect = false }) => {
    if (kind !== 'set' || !tags) return [];
    const { id, time = '', revision, release = '', bytes, ancestors = '', forks = '' } = tags;
    if (Number.isNaN(parseTime(time))) return [];
    const counts = { revision: countIn(revision), bytes: countIn(bytes) };
    return {
      ...place,
      ...counts,
      id,
      snapshot,
      time,
      release,
      suspect,
      ancestors: ancestors.split('+').filter(Boolean),
      fork_times: forkTimesIn(forks),
    };
  });
}

/** A repository that cannot be read causes a warning, and does not hide the sets in other repositories. */
export async function listSets(
  view: StoreView,
  caller: Caller,
  request: ListBackupSetsRequest,
): Promise<ListBackupSetsResponse> {
  const { callNode, nodeId, signal } = caller;
  const isMeant = (stack: string | undefined): boolean => stack !== undefined && [stack, ''].includes(request.stack);
  const repositories: Repository[] = [];
  for (const { spec: target } of targetsFor(view, request))
    for (const name of (await callNode(nodeId, 'target-list', { target }, { signal })).repositories)
      if (isMeant(stackOfRepository(name.volumeId))) repositories.push({ ...name, target });
  const warnings: string[] = [];
  const found = await mapConcurrently(repositories, limits.backup_lists_max, (repository) =>
    setsIn(caller, repository).catch((error: unknown) => {
      signal.throwIfAborted();
      // The target's index may still list the folder of an old cluster that a user has deleted.
      if (!hasCode(error, 'REPOSITORY_MISSING'))
        warnings.push(`cannot read the backup sets of the cluster ${repository.clusterId}: ${messageOf(error)}`);
      return [];
    }),
  );
  // Remove duplicates: a new leader may have stored a set a second time.
  const sets = new Map(found.flat().map((set) => [`${set.cluster_id} ${set.id}`, set]));
  return { sets: [...sets.values()].sort((a, b) => parseTime(a.time) - parseTime(b.time)), warnings };
}

/**
 * Returns the targets to search: the requested one, that of the stack's policy, or else all that may have sets. Throws
 * NOT_FOUND, MISSING_FIELD.
 */
export function targetsFor(view: StoreView, { stack, target }: ListBackupSetsRequest): BackupTarget[] {
  const named = target || stackPolicyOf(view.services.byStack(stack))?.target;
  if (named) return [resolveBackupTarget(view, named)];
  const all = [...view.backupTargets.values()];
  if (all.length === 0)
    throw swarmError('MISSING_FIELD', {
      field: 'the target of the backups',
      expected: 'create it with "swarm volume target create"',
    });
  const withKey = all.filter(({ recovery_keys }) => recovery_keys.length > 0);
  return withKey.length > 0 ? withKey : all;
}
