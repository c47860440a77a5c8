/**
 * Deletes the backup sets of a removed stack, and the backups of its volumes. The sets and each volume have their own
 * restic repository in a backup target, and a PostgreSQL volume may also have a WAL archive. No progress is stored:
 * after an interruption, a repeated request finds what is left.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatBackupSetRepositoryId, parseBackupSetRepositoryId } from '../../../model/stack/backup.js';
import { listMountedVolumes } from '../../../model/stack/own-volumes.js';
import { ensureVolumeAllows, ensureStackAllows } from '../../../model/volume/arbiter.js';
import { toArchiveRepository } from '../../../model/volume/archive.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { MANAGERS_VOLUME_ID } from '../../../model/volume/repository.js';
import type { DeleteStackBackupsRequest } from '../../../proto/gen/swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponse } from '../../../proto/gen/swarm/v1/DeleteStackBackupsResponse.js';
import { makeVolume } from '../../../proto/objects.js';
import type { BackupTargetSpec, Volume } from '../../../proto/types.js';
import { listAllTargets, resolveAnyTarget } from '../../data/backups/built-in/target.js';
import {
  getRepositoryAddress,
  getClusterId,
  isNewRepository,
  type RepositoryCaller,
} from '../../data/backups/repository.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import { hasStack } from '../../rules/objects/tombstones.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { decideOwnership, parseVolumeName } from './ownership.js';
import { findRecordsUsingBackupSets, writeStackRecord } from './record.js';

interface FoundRepository {
  repository: ResticRepository;
  /** The repository's entry in the response. Its `volume` is "" for the repository of the sets. */
  responseEntry: DeleteStackBackupsResponse['repositories'][number];
}

/**
 * Lists the stack's repositories, and deletes those whose addresses are in the request's `confirmed`. If that is empty,
 * this is a dry run. Throws BACKUPS_IN_USE, STACK_BUSY, VOLUME_BUSY, and the errors of the targets.
 */
export async function deleteStackBackups(
  store: Store,
  caller: RepositoryCaller,
  request: DeleteStackBackupsRequest,
): Promise<DeleteStackBackupsResponse> {
  const { view } = store;
  const { callNode, clock, nodeId, signal } = caller;
  const { stack, target, confirmed } = request;
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  checkUnused(view, stack, []);
  const ownRepositories: FoundRepository[] = [];
  const keptNotes: string[] = [];
  for (const { spec } of target === '' ? listAllTargets(view) : [resolveAnyTarget(view, target)]) {
    const result = await searchTarget(view, caller, request, spec);
    ownRepositories.push(...result.found);
    keptNotes.push(...result.kept);
  }
  // The repository of the backup sets sorts first, and so is deleted first. An interruption then leaves no backup set
  // whose volume backups are missing.
  const chosen = ownRepositories
    .filter(({ responseEntry }) => confirmed.length === 0 || confirmed.includes(responseEntry.address))
    .sort((a, b) => a.responseEntry.volume.localeCompare(b.responseEntry.volume));
  const volumeIds = chosen.flatMap(({ responseEntry }) => responseEntry.volume || []);
  const isWalArchivingFinished = (): boolean =>
    volumeIds.every((id) => findReceiverNode(view.volumes.get(id)) === undefined);
  checkUnused(view, stack, volumeIds);
  await waitForStore({ store, clock, signal }, isWalArchivingFinished, limits.stop_wait_ms);
  checkWalArchivingFinished(view, stack, volumeIds);
  if (confirmed.length > 0)
    for (const { repository } of chosen) {
      await store.update((view) => {
        checkUnused(view, stack, volumeIds);
        return resetBackupStatus(view, stack, repository);
      });
      await callNode(nodeId, 'backup-delete', { repository, stack }, { signal });
    }
  return { repositories: chosen.map(({ responseEntry }) => responseEntry), kept: keptNotes };
}

/**
 * Returns the stack's repositories in one backup target (`found`), and notes about repositories that may be the stack's
 * but are not deleted (`kept`). `decideOwnership` says whether a volume's repository is the stack's `own` or `foreign`.
 * In case of doubt, it returns the reason to keep the repository, in `staysSince`.
 */
async function searchTarget(
  view: StoreView,
  { callNode, nodeId, signal }: RepositoryCaller,
  { stack, cluster_id, volumes: namedVolumes }: DeleteStackBackupsRequest,
  target: BackupTargetSpec,
): Promise<{ found: FoundRepository[]; kept: string[] }> {
  const { repositories } = await callNode(nodeId, 'target-list', { target }, { signal });
  const clusterRepositories = repositories
    .filter(
      ({ clusterId, volumeId }) => clusterId === (cluster_id || getClusterId(view)) && volumeId !== MANAGERS_VOLUME_ID,
    )
    .map((name) => ({ ...name, target }));
  const summaries = await mapConcurrently(clusterRepositories, limits.backup_lists_max, async (repository) => {
    try {
      return { repository, ...(await callNode(nodeId, 'backup-summary', { repository }, { signal })) };
    } catch (error) {
      // A damaged repository of another stack must not block this deletion forever.
      if (!(error instanceof SwarmError) || signal.aborted) throw error;
      return { repository, snapshots: 0, stacks: [], error };
    }
  });
  const stacksWithBackupSets = summaries.flatMap(({ repository, snapshots, error }) =>
    snapshots > 0 || error ? (parseBackupSetRepositoryId(repository.volumeId) ?? []) : [],
  );
  const ownRepositories: FoundRepository[] = [];
  const keptNotes: string[] = [];
  for (const { repository, snapshots, stacks, error } of summaries) {
    const { volumeId } = repository;
    const address = getRepositoryAddress(repository);
    const isBackupSetRepository = volumeId === formatBackupSetRepositoryId(stack);
    if (!isBackupSetRepository && parseBackupSetRepositoryId(volumeId) !== undefined) continue;
    const ownership = isBackupSetRepository
      ? 'own'
      : decideOwnership(view, { stack, named: namedVolumes, withSets: stacksWithBackupSets }, volumeId, stacks);
    if (ownership === 'own') {
      if (error) throw error;
      const { parts } = isBackupSetRepository
        ? { parts: [] }
        : await callNode(nodeId, 'archive-list', { repository: toArchiveRepository(repository) }, { signal });
      const responseEntry = {
        address,
        volume: isBackupSetRepository ? '' : volumeId,
        snapshots,
        wal_parts: parts.length,
      };
      if (snapshots + stacks.length + parts.length > 0) ownRepositories.push({ repository, responseEntry });
    } else if (error) keptNotes.push(`${address} stays, since it cannot be read: ${getErrorMessage(error)}`);
    else if (ownership !== 'foreign' && snapshots > 0)
      keptNotes.push(`The backups of the volume ${volumeId} stay, since ${ownership.staysSince}`);
  }
  return { found: ownRepositories, kept: keptNotes };
}

const createInUseError = (stack: string, why: string): Error => swarmError('BACKUPS_IN_USE', { stack, why });

/**
 * Throws if the stack or its volumes are still in use. A running backup, restore or move must block this deletion
 * whenever it would block deleting the volume's data. So this asks whether that is allowed ('removal of the true
 * copy').
 */
function checkUnused(view: StoreView, stack: string, volumeIds: readonly string[]): void {
  if (hasStack(view, stack))
    throw createInUseError(stack, `it still exists. First run "swarm stack rm ${shellQuote(stack)}"`);
  for (const record of findRecordsUsingBackupSets(view, stack)) ensureStackAllows(record, 'removal of the true copy');
  const names = volumeIds.map(parseVolumeName);
  for (const { spec } of view.services.values())
    for (const [name] of listMountedVolumes(spec))
      if (names.includes(name)) throw createInUseError(stack, `the service ${spec.name} uses its volume ${name}`);
  for (const volume of volumeIds.flatMap((id) => view.volumes.get(id) ?? []))
    ensureVolumeAllows(view, volume, 'removal of the true copy');
}

/**
 * Returns a node that may still archive the volume's WAL, or undefined. Archiving continues for some seconds after the
 * database has stopped. `left_nodes` are the nodes that still have the volume in which they have received that WAL
 * earlier.
 */
function findReceiverNode(volume: Volume | undefined): string | undefined {
  const { node_id = '', left_nodes = [] } = volume?.backup_status.archive ?? {};
  return node_id || left_nodes[0];
}

function checkWalArchivingFinished(view: StoreView, stack: string, volumeIds: readonly string[]): void {
  for (const id of volumeIds) {
    const nodeId = findReceiverNode(view.volumes.get(id));
    if (nodeId === undefined) continue;
    const node = formatNodeName(view, nodeId);
    throw createInUseError(
      stack,
      `${node} has yet to store the last WAL of ${id}. Try again, or remove that node if it is lost`,
    );
  }
}

/**
 * Clears the backup status that refers to the repository. If the stack is deployed again, it must not count as
 * protected, and its database needs a new base backup.
 */
function resetBackupStatus(view: StoreView, stack: string, repository: ResticRepository): StoreChange[] {
  const { backup_status: emptyStatus } = makeVolume({});
  const [record, volume] = [view.stackBackups.get(stack), view.volumes.get(repository.volumeId)];
  if (record && !isNewRepository(record.status, repository))
    return [writeStackRecord(view, { ...record, status: emptyStatus, upgrade_sets: [], partial_set: null })];
  return volume && !isNewRepository(volume.backup_status, repository)
    ? [buildVolumeUpdate({ ...volume, backup_status: emptyStatus })]
    : [];
}
