import { parseTime, formatRfc3339, type Clock } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import { parseBackupSetRepositoryId } from '../../../model/stack/backup.js';
import { ensureVolumeAllows, ensureVolumeWillAllow } from '../../../model/volume/arbiter.js';
import { toArchiveRepository } from '../../../model/volume/archive.js';
import type { ArchivePart } from '../../../model/volume/calls/archive.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { MANAGERS_VOLUME_ID, type RepositoryName } from '../../../model/volume/repository.js';
import { selectBackupsInTarget, selectNewestBackups } from '../../../model/volume/secondary-backups.js';
import { listRestorableSpans, withStoredUntil } from '../../../model/volume/spans.js';
import { findReservingTarget } from '../../../model/volume/target-passwords.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupPreview } from '../../../proto/gen/swarm/v1/BackupPreview.js';
import type { BackupRepository } from '../../../proto/gen/swarm/v1/BackupRepository.js';
import type { ExtractBackupRequest } from '../../../proto/gen/swarm/v1/ExtractBackupRequest.js';
import type { ExtractBackupResponseInput } from '../../../proto/gen/swarm/v1/ExtractBackupResponse.js';
import type { ListBackupsRequest } from '../../../proto/gen/swarm/v1/ListBackupsRequest.js';
import type { ListBackupsResponse } from '../../../proto/gen/swarm/v1/ListBackupsResponse.js';
import type { RestorePreview } from '../../../proto/gen/swarm/v1/RestorePreview.js';
import type { RestoreVolumeRequest } from '../../../proto/gen/swarm/v1/RestoreVolumeRequest.js';
import { makeVolume } from '../../../proto/objects.js';
import type { BackupChoice, BackupTarget, BackupTargetSpec, Node, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { checkNoDownWriters, describeDownWriters } from '../../rules/volumes/down-writers.js';
import { findFormerRecord, resolveVolume, formatNodeName } from '../../rules/volumes/find.js';
import { checkLoneRestore } from '../../rules/volumes/lone-restore.js';
import { buildVolumeUpdate, withOperation } from '../../rules/volumes/operation.js';
import { withIdleServices } from '../../rules/volumes/records.js';
import type { Store, StoreMoment, StoreView } from '../../store/types.js';
import { planRequestedBackup, buildBackupPreview } from './backup-plan.js';
import { resolveTimeBeforeRevision } from './before-revision.js';
import { buildBuiltInTarget } from './built-in/target.js';
import {
  findRepository,
  findBackupOrigin,
  resolveRepository,
  resolveTarget,
  findManagersTargetName,
} from './choice.js';
import { extractFromBackup } from './extract.js';
import { joinCompanions, listBackupCompanions } from './companions.js';
import {
  isNodeGone,
  isNodeUp,
  chooseRestoreTargetNode,
  chooseNodeToReadTarget,
  explainUnfitRestoreNode,
  explainUnusableNode,
} from './nodes.js';
import { withResticPool } from './pool.js';
import { getRepositoryAddress, getClusterId, isNewRepository } from './repository.js';
import { searchBackup } from './search.js';
import { chooseTargetName } from './two-targets.js';

interface BackupApiOptions {
  store: Store;
  clock: Clock;
  random: Random;
  callNode: CallNode;
}

/** Matches the id of a volume record: a name by the engine's rules, optionally followed by "@" and a suffix. */
const VOLUME_ID = /^(?<name>[a-zA-Z0-9][\w.-]{1,254})(@.+)?$/;

/**
 * Serves the users' requests to make, list and restore backups of volumes. Backups are restic snapshots, in one
 * repository for each volume, on a backup target. A `BackupChoice` says which backup to restore, with "" for each
 * default. A backup is suspect if it is empty or much smaller than the last good one, unless the user has passed
 * `accept`. A database's base backups come with an archive of its WAL, uploaded in parts. `withResticPool` lets the
 * calls of one request share a restic container.
 */
export class BackupApi {
  readonly #options: BackupApiOptions;

  constructor(options: BackupApiOptions) {
    this.#options = options;
  }

  async backUp(ref: string, accept = false): Promise<Volume> {
    const { store, clock, random } = this.#options;
    await store.update((view) => {
      const [moment, volume] = [{ view, now: clock.now() }, resolveVolume(view, ref)];
      ensureVolumeAllows(view, volume, 'backup');
      planRequestedBackup(view, volume);
      const requested = withOperation(moment, volume, 'backup', { id: generateId(random), kind: 'backup', accept });
      return joinCompanions(moment, requested).map(buildVolumeUpdate);
    });
    return resolveVolume(store.view, ref);
  }

  previewBackup(ref: string): BackupPreview {
    const { view } = this.#options.store;
    const volume = resolveVolume(view, ref);
    ensureVolumeWillAllow(view, volume, 'backup');
    const { target } = planRequestedBackup(view, volume).policy;
    return buildBackupPreview(view, target, [volume, ...listBackupCompanions(view, volume, { isRequested: true })]);
  }

  async previewRestore(request: RestoreVolumeRequest, signal: AbortSignal): Promise<RestorePreview> {
    const {
      store: { view },
      clock,
      callNode,
    } = this.#options;
    const volume = resolveOrCreateVolume(view, request.ref);
    const { id: node_id } = chooseRestoreNode(view, volume, request);
    const choice = await this.#completeChoice(
      volume,
      parseBackupChoice(view, volume, request),
      node_id,
      signal,
      request.test,
    );
    const restore = { kind: request.test ? 'test' : 'restore', automatic: false, node_id, backup: choice } as const;
    const { backup, log } = await withResticPool({ view, callNode, clock, signal }, `search ${request.ref}`, (pooled) =>
      searchBackup(pooled, volume, restore),
    );
    return {
      target: choice.target,
      snapshot: backup.snapshot,
      time: backup.time,
      until: log ? choice.at || log.until : '',
      node: formatNodeName(view, node_id),
      replaces: needsReplaceConfirmation(view, volume, { ...request, replace: false }),
    };
  }

  async restore(request: RestoreVolumeRequest, signal: AbortSignal): Promise<Volume> {
    const { store, clock, random, callNode } = this.#options;
    const { ref, test } = request;
    const initialVolume = resolveOrCreateVolume(store.view, ref);
    // Reject the request before asking whether to replace data, and before the slow query of the target.
    const node = chooseRestoreNode(store.view, initialVolume, request);
    const backup = await this.#completeChoice(
      initialVolume,
      parseBackupChoice(store.view, initialVolume, request),
      node.id,
      signal,
      test,
    );
    const kind = test ? 'test' : 'restore';
    // If the search for the backup may fail, do it now. Otherwise the restore would fail in the same way, but only
    // after the user has confirmed it.
    const searchMayFail =
      backup.at !== ''
        ? needsReplaceConfirmation(store.view, initialVolume, request)
        : selectBackupsInTarget(initialVolume, backup).backup_status.suspect && backup.snapshot === '';
    const restore = { kind, automatic: false, node_id: node.id, backup } as const;
    if (searchMayFail)
      await withResticPool({ view: store.view, callNode, clock, signal }, `search ${ref}`, (pooled) =>
        searchBackup(pooled, initialVolume, restore),
      );
    return this.#writeVolume((view) =>
      decideRestore({ view, now: clock.now() }, request, { id: generateId(random), backup }),
    );
  }
  /** Completes a user's choice of backup. Queries the target unless this cluster has created the repository. */
  async #completeChoice(
    volume: Volume,
    choice: BackupChoice,
    nodeId: string,
    signal: AbortSignal,
    isTest = false,
  ): Promise<BackupChoice> {
    const { view } = this.#options.store;
    const target = await chooseTargetName(view, { ...this.#options, nodeId, signal }, volume, { choice, isTest });
    const requested = { ...choice, target };
    const repository = resolveRepository(view, volume, requested);
    const { name } = repository.target;
    if (repository.volumeId === MANAGERS_VOLUME_ID)
      throw createImpossibleError(volume, 'the backups of the managers are for "swarm manager restore"');
    const { clusterId, volumeId } = isNewRepository(
      (findBackupOrigin(view, volume, requested) ?? volume).backup_status,
      repository,
    )
      ? findRepository(name, await this.#listRepositories(repository.target, nodeId, signal), repository)
      : repository;
    return {
      ...requested,
      target: name,
      cluster_id: clusterId,
      volume_id: volumeId,
      snapshot: requested.snapshot.toLowerCase(),
    };
  }

  extract(
    { ref, backup, path }: ExtractBackupRequest,
    sink: StreamSink<ExtractBackupResponseInput>,
    signal: AbortSignal,
  ): Promise<void> {
    return withResticPool(this.#options, `extract ${generateId(this.#options.random)}`, async (pooled) => {
      const { view } = pooled.store;
      const volume = resolveOrCreateVolume(view, ref);
      const requested = parseBackupChoice(view, volume, { backup, before_revision: 0 });
      const target = resolveTarget(view, volume, requested.target);
      const { id: nodeId } = chooseNodeToReadBackups(view, target, volume);
      const choice = await new BackupApi(pooled).#completeChoice(volume, requested, nodeId, signal);
      const repository = resolveRepository(view, volume, choice);
      await extractFromBackup({ ...pooled, nodeId, signal }, { repository, choice, path }, sink);
    });
  }

  list(request: ListBackupsRequest, signal: AbortSignal): Promise<ListBackupsResponse> {
    return withResticPool(this.#options, `list ${request.ref}`, (pooled) =>
      new BackupApi(pooled).#list(request, signal),
    );
  }
  async #list(request: ListBackupsRequest, signal: AbortSignal): Promise<ListBackupsResponse> {
    const { view } = this.#options.store;
    const volume = request.ref === '' ? undefined : findVolume(view, request.ref);
    const volumeId = volume?.id ?? request.ref;
    const target = resolveTarget(
      view,
      volume,
      request.target || (volumeId === MANAGERS_VOLUME_ID ? findManagersTargetName(view) : ''),
    );
    const { id: nodeId } = chooseNodeToReadBackups(view, target, volume);
    const cluster = request.cluster_id || (volume && request.target === '' ? getClusterId(view) : '');
    const ownRepository = { target: target.spec, clusterId: cluster, volumeId };
    const isRepositoryKnown =
      volume !== undefined && cluster !== '' && !isNewRepository(volume.backup_status, ownRepository);
    const allRepositories = isRepositoryKnown
      ? [ownRepository]
      : await this.#listRepositories(target.spec, nodeId, signal);
    const queue = allRepositories.filter(
      (each) => each.clusterId.startsWith(cluster) && (volumeId === '' || each.volumeId === volumeId),
    );
    if (volume && request.target + request.cluster_id === '')
      queue.push(...listFormerCopyRepositories(view, volume, ownRepository));
    const hasSecondary =
      request.target + request.cluster_id === '' && Boolean(volume?.secondary?.status.holder_ids.length);
    if (queue.length === 0 && volumeId !== '' && !hasSecondary)
      findRepository(target.spec.name, allRepositories, { clusterId: cluster || getClusterId(view), volumeId });
    const repositories = hasSecondary
      ? await this.#readRepository({ ...ownRepository, target: buildBuiltInTarget(view).spec }, nodeId, signal)
      : [];
    const drainQueue = async (): Promise<void> => {
      for (let name = queue.shift(); name; name = queue.shift())
        repositories.push(...(await this.#readRepository({ ...name, target: target.spec }, nodeId, signal)));
    };
    await Promise.all(Array.from({ length: limits.backup_lists_max }, drainQueue));
    return { repositories };
  }
  /** One repository that cannot be read must not hide the others. */
  async #readRepository(
    repository: ResticRepository,
    nodeId: string,
    signal: AbortSignal,
  ): Promise<BackupRepository[]> {
    const location = {
      cluster_id: repository.clusterId,
      volume_id: repository.volumeId,
      address: getRepositoryAddress(repository),
    };
    try {
      const listing = await this.#options.callNode(
        nodeId,
        'backup-list',
        { repository, withSuspect: true },
        { signal },
      );
      const backups = listing.backups.map(({ snapshot: id, time, kind, bytes, node, suspect = false }) => ({
        id,
        time,
        kind,
        bytes,
        node,
        suspect,
      }));
      if (!listing.backups.some(({ base }) => base)) return [{ ...location, backups, spans: [], err: '' }];
      // The backups are worth showing, even if their WAL archive cannot be read.
      const log = await this.#listArchiveParts(repository, nodeId, signal).then(
        (parts) => ({ parts, err: '' }),
        (error: unknown) => ({ parts: [], err: `its WAL: ${getErrorMessage(error)}` }),
      );
      return [{ ...location, backups, spans: listRestorableSpans(listing.backups, log.parts), err: log.err }];
    } catch (error) {
      signal.throwIfAborted();
      // A user may have deleted the backups of the managers' state, to use the target for volumes instead. The target's
      // index then still lists their repository, which is no error.
      const isDiscontinued = repository.volumeId === MANAGERS_VOLUME_ID && repository.target.managers_schedule === '';
      if (isDiscontinued && hasCode(error, 'REPOSITORY_MISSING')) return [];
      return [{ ...location, backups: [], spans: [], err: getErrorMessage(error) }];
    }
  }

  async #listArchiveParts(repository: ResticRepository, nodeId: string, signal: AbortSignal): Promise<ArchivePart[]> {
    const { store, callNode } = this.#options;
    const { parts } = await callNode(
      nodeId,
      'archive-list',
      { repository: toArchiveRepository(repository) },
      { signal },
    );
    return withStoredUntil(parts, store.view.volumes.get(repository.volumeId)?.backup_status.archive);
  }

  async #listRepositories(target: BackupTargetSpec, nodeId: string, signal: AbortSignal): Promise<RepositoryName[]> {
    const { repositories } = await this.#options.callNode(nodeId, 'target-list', { target }, { signal });
    return repositories.filter(({ volumeId }) => parseBackupSetRepositoryId(volumeId) === undefined);
  }

  async #writeVolume(decide: (view: StoreView) => Volume): Promise<Volume> {
    let object = makeVolume({});
    await this.#options.store.update((view) => {
      object = decide(view);
      return [view.volumes.get(object.id) ? buildVolumeUpdate(object) : { action: 'create', kind: 'volume', object }];
    });
    return object;
  }
}

type RestoreIntent = Pick<RestoreVolumeRequest, 'ref' | 'node' | 'test' | 'replace' | 'alone'>;

/** Returns the volume with its restore. Throws TASK_MAY_WRITE, RESTORE_REPLACES, and the errors of `chooseRestoreNode`. */
export function decideRestore(
  moment: StoreMoment,
  request: RestoreIntent,
  { id, backup }: { id: string; backup: BackupChoice },
): Volume {
  const { view } = moment;
  const { ref, test, replace, alone } = request;
  const kind = test ? 'test' : 'restore';
  const volume = resolveOrCreateVolume(view, ref);
  const { id: node_id } = chooseRestoreNode(view, volume, request);
  if (!test && !replace) checkNoDownWriters(view, volume);
  if (needsReplaceConfirmation(view, volume, request))
    throw swarmError('RESTORE_REPLACES', { name: volume.name, node: formatNodeName(view, volume.node_id) });
  return withOperation(moment, volume, kind, {
    id,
    kind,
    node_id,
    backup,
    // Consent while the node is lost does not make its copy stale, should it return with later writes.
    replace: replace && !isNodeGone(view, volume.node_id),
    alone,
  });
}

/**
 * Anyone may list backups, so a request must not send the target's keys to a worker that does not need them anyway.
 * The volume's own node is preferred, since the managers may be unable to reach the target.
 */
function chooseNodeToReadBackups(view: StoreView, target: BackupTarget, volume: Volume | undefined): Node {
  const isVolumesTarget =
    volume?.in_use && volume.policy.backup?.target === target.spec.name && !findReservingTarget(view, target);
  return chooseNodeToReadTarget(view, isVolumesTarget ? volume.node_id : '');
}

/** Returns undefined if the store does not know the volume, but a target might. */
function findVolume(view: StoreView, ref: string): Volume | undefined {
  try {
    return resolveVolume(view, ref);
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND') && (ref === MANAGERS_VOLUME_ID || VOLUME_ID.test(ref))) return undefined;
    throw error;
  }
}

/**
 * Returns the stored record, or a new one: a new cluster may restore a volume before any service mounts it. The result
 * also lists the "idle" services, which mount the volume but have no replicas, since a restore needs their image and
 * constraints.
 */
const resolveOrCreateVolume = (view: StoreView, ref: string): Volume =>
  withIdleServices(
    view,
    findVolume(view, ref) ?? makeVolume({ id: ref, name: VOLUME_ID.exec(ref)?.groups?.['name'] ?? ref }),
  );

/**
 * Whether the restore would replace data that still exists, and the user has not agreed to that yet (`replace`).
 * `missing` is 'gone' if the node has lost the volume.
 */
const needsReplaceConfirmation = (view: StoreView, volume: Volume, { test, replace }: RestoreIntent): boolean =>
  !test &&
  !replace &&
  volume.has_data &&
  volume.missing !== 'gone' &&
  (!isNodeGone(view, volume.node_id) || describeDownWriters(view, volume) !== undefined);

/**
 * Returns the repositories of other stored volumes with the same name that no longer have a node. Those volumes
 * belonged to replicas whose data now counts as further copies of this volume.
 */
function listFormerCopyRepositories(
  view: StoreView,
  { id, name }: Volume,
  ownRepository: ResticRepository,
): ResticRepository[] {
  return [...view.volumes.byName(name)].flatMap((other) => {
    const repository = { ...ownRepository, volumeId: other.id };
    return other.id === id || other.node_id !== '' || isNewRepository(other.backup_status, repository)
      ? []
      : [repository];
  });
}

/**
 * Fills in whose backups to use, if the user has not said so. A user may have switched this volume to other data, which
 * used to be a separate volume with a record of its own (`former`). The last backup of that data is stored under the
 * former volume's id. So that id is the default until this volume has a later backup.
 */
function withDefaultSourceVolume(view: StoreView, volume: Volume, requested: BackupChoice): BackupChoice {
  const former = findFormerRecord(view, volume);
  const mayMeanOwnBackup = requested.snapshot + requested.at !== '' && volume.backup_status.last_good_at !== '';
  return former && requested.volume_id + requested.cluster_id === '' && !mayMeanOwnBackup
    ? { ...requested, volume_id: former.id }
    : requested;
}

/**
 * If the volume's data is lost and the user has chosen no backup, returns the backup that was last restored, as an
 * automatic restore does. The latest backup would be wrong here: until a new backup follows a restore, the latest one
 * has the data that the user abandoned by restoring. While the data is still there (`missing` is 'present', and its
 * node is not down), the default remains the latest backup.
 */
function withLastRestoredBackup(view: StoreView, volume: Volume, requested: BackupChoice): BackupChoice {
  const { restored, suspect } = volume.backup_status;
  const { target, cluster_id, volume_id, snapshot, at, allow_partial } = requested;
  const isLost = volume.missing !== 'present' || isNodeGone(view, volume.node_id);
  if (!restored || suspect || !isLost || target + cluster_id + volume_id + snapshot + at !== '') return requested;
  return { ...restored, allow_partial: allow_partial || restored.allow_partial };
}

/**
 * Returns the user's choice of backup, with `before_revision` (the state before a numbered deploy of the stack)
 * converted to a time. Throws INVALID_FIELD, USAGE and RESTORE_IMPOSSIBLE.
 */
function parseBackupChoice(
  view: StoreView,
  record: Volume,
  { backup, before_revision }: Pick<RestoreVolumeRequest, 'backup' | 'before_revision'>,
): BackupChoice {
  const volume = selectNewestBackups(record, view.nodes);
  const requested = withDefaultSourceVolume(view, volume, backup ?? makeBackupChoice());
  if ([requested.snapshot, requested.at, before_revision].filter(Boolean).length > 1)
    throw swarmError('USAGE', { why: 'give only one of a snapshot, a time and a revision' });
  if (before_revision > 0)
    return {
      ...requested,
      at: resolveTimeBeforeRevision(view, findBackupOrigin(view, volume, requested) ?? volume, before_revision),
    };
  if (requested.at === '') return withLastRestoredBackup(view, volume, requested);
  const at = parseTime(requested.at);
  if (Number.isNaN(at))
    throw swarmError('INVALID_FIELD', {
      field: 'time',
      value: requested.at,
      expected: 'a time such as 2026-01-02T15:04:05Z',
    });
  return { ...requested, at: formatRfc3339(at) };
}

/**
 * Returns the node for the restore. A `test` restore only checks that the backup can be restored. `alone` allows
 * restoring one member of a clustered database without the others. Throws VOLUME_BUSY, RESTORE_LONE_MEMBER and
 * RESTORE_IMPOSSIBLE.
 */
function chooseRestoreNode(view: StoreView, volume: Volume, { node: ref, test, alone }: RestoreIntent): Node {
  ensureVolumeAllows(view, volume, test ? 'test' : 'restore');
  if (!test && !alone) checkLoneRestore(view, volume, { isAutomatic: false });
  if (volume.has_driver && !test)
    throw createImpossibleError(
      volume,
      'it was created with a driver or options, so its data is not in a folder of a node',
    );
  const nodeRef = ref || (test && isNodeUp(view, volume.node_id) ? volume.node_id : '');
  if (nodeRef === '') return chooseRestoreTargetNode(view, volume);
  const node = resolveNode(view, nodeRef);
  // A test replaces no data, so any working node is as good as the volume's own.
  const reason = test ? explainUnusableNode(node) : explainUnfitRestoreNode(view, volume, node);
  if (reason !== undefined) throw createImpossibleError(volume, reason);
  return node;
}

const createImpossibleError = ({ name }: Volume, reason: string): Error =>
  swarmError('RESTORE_IMPOSSIBLE', { name, why: reason });
