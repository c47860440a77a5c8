/**
 * Creates a backup set, which is the backup of a whole stack as of one point in time ("Set" in names means this). It is
 * stored with restic in a backup target: S3, SFTP or a folder.
 *
 * The work is recorded as an operation in the cluster's state, with the phases `preparing`, `copying` (the volumes are
 * backed up) and `storing` (the set's own snapshot is written). That snapshot comes last, so an unfinished set is never
 * listed. `execution.advance` commits one transaction that updates the operation. A set is `suspect` if a volume's data
 * has shrunk or was replaced: it is stored, but does not count as a good backup. Nor does a partial set, which lacks
 * the volumes that could not be backed up.
 */
import { createTextFile, writeTar } from '../../../engine/archives/write-tar.js';
import { must } from '../../../lib/assert.js';
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { isRevisionHeldAtGate, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { getBackupSetRetention } from '../../../model/stack/backup.js';
import { listUncoveredData } from '../../../model/stack/folder-coverage.js';
import { lacksVolumes, formatMissingVolumes, isPartialSet } from '../../../model/stack/partial-set.js';
import { listPins } from '../../../model/stack/pinned-sets.js';
import { isDefaultBackup } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { formatRepositoryFolder } from '../../../model/volume/repository.js';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import type {
  BackupSet,
  BackupStatus,
  SetManifest,
  SetVolume,
  StackBackup,
  StackRevision,
  Volume,
  VolumeOperation,
} from '../../../proto/types.js';
import { withBackupSetPolicy, canBackUp, getBackupTimeout } from '../../data/backups/backup-plan.js';
import { findActiveSkip } from '../../data/backups/built-in/skips.js';
import { resolveAnyTarget } from '../../data/backups/built-in/target.js';
import {
  checkRepository,
  getClusterId,
  isCheckDue,
  isNewRepository,
  mayPostponeCheck,
  createBackupTimeLimit,
  withGoodBackup,
  withRepository,
  withSuspectBackup,
  withUnchangedData,
} from '../../data/backups/repository.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { getSourceStore, isDefaultBackupView } from '../../rules/volumes/default-backup-view.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { reconcileFolderRecords } from '../../rules/volumes/folder-records.js';
import { buildVolumeUpdate, withOperation } from '../../rules/volumes/operation.js';
import { listStackServices } from '../deploys/stack.js';
import { collectImages, packArtifacts } from './artifacts.js';
import {
  getBackupSetRepository,
  listBackupSetsInRepository,
  listSetDestinations,
  listVolumeRepositories,
  toBackupSetTags,
} from './catalog.js';
import {
  collectObjects,
  toBackupSetVolume,
  requireStackPolicy,
  listBackupSetVolumes,
  findCodeChange,
  planBackupSetVolumes,
} from './contents.js';
import { lacksRepository, prepareDefaultSet } from './default-set.js';
import { recordFirstWrites } from './folders.js';
import { BackupImageProgress } from './image-progress.js';
import { isVolumeInDoubt } from './missing.js';
import { collectVolumeResults } from './results.js';
import { listSparedSets, pinResult } from './retention.js';
import { checkReusedSet } from './reuse-check.js';
import { sealManifest } from './seal.js';
import { isBusyWithOwnBackup, isOptionalVolume, wasAcceptedSince } from './secondary-sets.js';
import { chooseSetServices } from './service-versions.js';
import { MANIFEST_FILE } from './set-archive.js';
import type { StackOperationRun } from './stack-run.js';
import { computeSetContentId } from './unchanged.js';

/** Returns the message for the user. */
export async function backUpStack(execution: StackOperationRun): Promise<string> {
  let storedSets: BackupSet[] | undefined;
  const checkWarnings: string[] = [];
  for (let attempt = 1; !execution.isInPhase('storing'); attempt++) {
    if (execution.isInPhase('preparing')) storedSets = await startVolumeBackups(execution);
    const results = await execution.waitForVolumeResults({ allowsPartial: true });
    /**
     * Some volumes begin as a copy of files that a deploy uploaded. Such a volume is backed up only once a task has
     * written to it, so those first writes are recorded now.
     */
    const nodeWarnings = await recordFirstWrites(execution, listStackServices(execution.view, execution.stack));
    let reason = findInconsistency(
      execution,
      results.find(({ state }) => state === 'succeeded'),
    );
    const unchanged = results.find(({ round }) => round === 'unchanged');
    if (reason === undefined && unchanged) {
      await execution.advance(() => ({ operation: { warnings: unchanged.warnings } }));
      await checkRepositoryIfDue(execution, storedSets ?? []);
      const doubts = execution.operation.automatic ? [] : await checkReusedSet(execution);
      if (doubts.length === 0) return keepPreviousSet(execution, unchanged);
      checkWarnings.push(...doubts);
      reason = doubts.join(', ');
    }
    if (reason === undefined) await collectResults(execution, results, [...nodeWarnings, ...checkWarnings]);
    else if (attempt < limits.set_attempts_max) await execution.advance(() => ({ operation: { phase: 'preparing' } }));
    else throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack: execution.stack, why: reason });
  }
  const progress = new BackupImageProgress(execution);
  storedSets ??= await listStoredSets(execution, execution.operation.set);
  await storeSet(execution, progress, storedSets).finally(() => progress.end());
  await checkRepositoryIfDue(execution, storedSets);
  const { set, volumes } = execution.operation;
  const flaws = [
    ...(set.suspect ? ['is suspect'] : []),
    ...(isPartialSet(set) ? [`lacks ${formatMissingVolumes(set)}`] : []),
  ];
  const note = flaws.length > 0 ? `, but it ${flaws.join(' and ')}` : '';
  return `stored the backup set ${set.id} in ${set.target}, with ${formatDockerBytes(set.bytes)} in ${formatCount(listOwnVolumes({ set, volumes }).length, 'volume')}${note}`;
}

/** Leaves out the entries that name an earlier backup in place of a missing one. */
const listOwnVolumes = ({ set, volumes }: Pick<SetManifest, 'set' | 'volumes'>): SetVolume[] =>
  volumes.filter(({ id }) => !set.missing_volumes.some((missing) => missing.id === id));

/**
 * Reads the sets from the target. The cluster's own state may lack the latest sets, if it was restored from a backup of
 * the managers.
 */
function listStoredSets({ view, caller, record }: StackOperationRun, set: BackupSet): Promise<BackupSet[]> {
  const repository = getBackupSetRepository(view, set);
  return listBackupSetsInRepository(caller, repository, { isForBackup: true }).catch((error: unknown) => {
    if (hasCode(error, 'REPOSITORY_MISSING') && isNewRepository(record.status, repository)) return [];
    throw error;
  });
}

/**
 * Waits until no deploy is in progress and no other operation blocks the volumes, then starts the backups of all
 * sound volumes in one transaction. 'urgent backup' is the priority with which they compete with other operations on a
 * volume. With `accept`, the backup counts as good however much the data has shrunk.
 */
async function startVolumeBackups(execution: StackOperationRun): Promise<BackupSet[]> {
  const { view, stack, record } = execution;
  const { id, automatic, accept, precedes_upgrade } = execution.operation;
  const policy = requireStackPolicy(view, stack);
  if (isDefaultBackupView(view) && !isBuiltIn(policy))
    throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why: 'it has got another target meanwhile' });
  /**
   * `ancestors` are the clusters from whose backup sets the stack's data was once restored. `fork_times` has, for each
   * of them, the time of the set that was restored.
   */
  const set = makeBackupSet({
    id,
    stack,
    target: policy.target,
    cluster_id: getClusterId(view),
    ancestors: record.ancestors,
    fork_times: record.fork_times,
  });
  // The built-in target may have to replace a repository first.
  let keptSets = isBuiltIn(set) ? [] : await listStoredSets(execution, set);
  const request = isDefaultBackup(execution.operation) ? 'default backup' : 'urgent backup';
  const everyVolume = (test: (volume: Volume) => boolean) => () =>
    listBackupSetVolumes(view, stack).every(
      (volume) => isVolumeInDoubt(view, volume) || isBusyWithOwnBackup(view, volume) || test(volume),
    );
  // The deploy may wait for such an upgrade, whose own set can begin only after this one.
  const isUpgradeWaiting = (): boolean =>
    listStackServices(view, stack).some((service) => isServiceHeldAtGate(service) && !isUpdatePaused(service));
  await execution.waitUntil(
    () => precedes_upgrade || isUpgradeWaiting() || !view.stackRevisions.byStack(stack).some(isChangingServices),
    limits.set_deploy_wait_ms,
  );
  await recordFirstWrites(execution, listStackServices(view, stack));
  await getSourceStore(execution.options.store).update((source) =>
    reconcileFolderRecords(source, formatRfc3339(execution.context.now), stack),
  );
  await execution.waitUntil(
    () => !listBackupSetVolumes(view, stack).some((volume) => isBusyWithOwnBackup(view, volume)),
    limits.own_backup_patience_ms,
  );
  await execution.waitUntil(
    everyVolume((volume) => !volumeAllows(view, volume, request) || canBackUp(view, withBackupSetPolicy(view, volume))),
    limits.archive_patience_ms,
  );
  for (const deadline = execution.context.now + getBackupTimeout(policy); execution.isInPhase('preparing');) {
    const areVolumesFree = everyVolume((volume) => volumeAllows(view, volume, request));
    const isLate = !(await execution.waitUntil(areVolumesFree, Math.max(0, deadline - execution.context.now)));
    if (isBuiltIn(set)) {
      await prepareDefaultSet(execution);
      keptSets = await listStoredSets(execution, set);
    }
    await execution.advance(() => {
      if (!areVolumesFree() && !isLate) return {};
      const { sound: setVolumes, missing } = planBackupSetVolumes(view, stack);
      if (isBuiltIn(set) && setVolumes.some((volume) => lacksRepository(view, volume))) return {};
      const volumes = setVolumes.map((volume) => toBackupSetVolume(view, volume));
      const { partial_set, status } = execution.record;
      // The set before an upgrade is the way back, and is kept by its own age.
      const mayKeep = automatic || (!accept && !precedes_upgrade && missing.length === 0);
      const previous =
        mayKeep && isAsInLastSet(execution, volumes, missing)
          ? keptSets.find((kept) => kept.id === (missing.length > 0 ? partial_set?.id : status.last_snapshot))
          : undefined;
      const input = {
        id,
        stack,
        kind: 'backup' as const,
        automatic,
        backup: { target: set.target },
        volumes: setVolumes.map((volume) => volume.id),
        previous_set: previous?.id ?? '',
      };
      // The result of an earlier attempt has the same id, and would end this attempt.
      const withoutEarlierAttempt = (volume: Volume): Volume => ({
        ...volume,
        history: volume.history.filter((past) => past.id !== id),
      });
      // A pinned set is not listed while its holder is down.
      const pinned = listPins(execution.record, execution.context.now).map((pin) => pin.set);
      return {
        operation: {
          phase: 'copying',
          set: { ...set, missing_volumes: missing, uncovered: listUncoveredData(view, stack) },
          volumes,
          kept_sets: [...new Set([...keptSets.flatMap((kept) => [kept.id, ...kept.base_sets]), ...pinned])],
        },
        changes: setVolumes.map((volume) =>
          buildVolumeUpdate(
            withOperation(execution.context, withoutEarlierAttempt(volume), request, {
              ...input,
              accept: accept || wasAcceptedSince(view, volume),
            }),
          ),
        ),
      };
    });
  }
  return keptSets;
}

const isChangingServices = (revision: StackRevision): boolean =>
  isRevisionInProgress(revision) && !isRevisionHeldAtGate(revision);

/** Whether everything but the volumes' data is as in the last set. That may lack only volumes that are skipped. */
function isAsInLastSet(
  { view, stack, record: { status } }: StackOperationRun,
  volumes: readonly SetVolume[],
  missing: BackupSet['missing_volumes'],
): boolean {
  if (status.content_id === '' || status.suspect || status.damage !== '') return false;
  const isSkipped = ({ id }: { id: string }): boolean => {
    const volume = view.volumes.get(id);
    return volume !== undefined && findActiveSkip(volume) !== undefined;
  };
  return missing.every(isSkipped) && status.content_id === computeSetContentId(view, stack, volumes, missing);
}

/** Lets the last set count as one of now. Returns the message for the user. */
async function keepPreviousSet(
  execution: StackOperationRun,
  { previous_set, moment }: VolumeOperation,
): Promise<string> {
  const renew = ({ status, partial_set }: StackBackup): Partial<StackBackup> =>
    partial_set?.id === previous_set
      ? { status: { ...status, failure: '', given_up: '' }, partial_set: { ...partial_set, time: moment } }
      : { status: withUnchangedData(status, parseTime(moment)) };
  await execution.advance(() => ({
    record: { ...renew(execution.record), pins: pinResult(execution.context, execution.record, previous_set) },
    operation: { set: { ...execution.operation.set, id: previous_set } },
  }));
  return `nothing has changed since the backup set ${previous_set} in ${execution.operation.set.target}`;
}

/** Returns why the volumes' backups do not form a consistent set, or undefined if they do. */
function findInconsistency(execution: StackOperationRun, result: VolumeOperation | undefined): string | undefined {
  const { view, stack } = execution;
  const { volumes, set } = execution.operation;
  const planned = [...volumes, ...set.missing_volumes];
  const added = listBackupSetVolumes(view, stack).find(
    (volume) => !isOptionalVolume(view, stack, volume) && !planned.some(({ id }) => id === volume.id),
  );
  if (added) return `the volume ${formatRecordName(added)} has got its first data meanwhile`;
  if (result?.round === 'unchanged' && !isAsInLastSet(execution, volumes, set.missing_volumes))
    return 'the stack has changed meanwhile';
  // Check whether the stack's services were changed after the data was captured, since their code may then not match
  // the data. The capture time is `result.moment`, or the beginning of the backup if it includes a database dump.
  const hasDump = volumes.some(({ policy }) => policy.backup?.method === 'dump');
  return result && findCodeChange(view, stack, hasDump ? result.requested_at : result.moment);
}

async function collectResults(
  execution: StackOperationRun,
  results: readonly VolumeOperation[],
  nodeWarnings: readonly string[],
): Promise<void> {
  const time = results.find(({ state }) => state === 'succeeded')?.moment ?? formatRfc3339(execution.context.now);
  const collected = collectVolumeResults(execution.view, execution.operation, results, time);
  const warnings = [...collected.warnings, ...nodeWarnings];
  await execution.advance(() => ({ operation: { ...collected, phase: 'storing', warnings } }));
}

/**
 * Writes the set's own snapshot: a tar file with the encrypted manifest (services, networks, secrets, configs), project
 * files and images.
 */
async function storeSet(
  execution: StackOperationRun,
  progress: BackupImageProgress,
  storedSets: readonly BackupSet[],
): Promise<void> {
  const { view, stack } = execution;
  const { callNode, clock, nodeId } = execution.options;
  const { volumes } = execution.operation;
  const policy = requireStackPolicy(view, stack);
  const reason = findCodeChange(view, stack, execution.operation.set.time);
  if (reason !== undefined) throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why: reason });
  const chosenVersions = chooseSetServices(view, stack, volumes);
  const set = {
    ...execution.operation.set,
    revision: chosenVersions.revision?.number ?? 0,
    release: chosenVersions.revision?.name ?? '',
  };
  const objects = collectObjects(view, stack, chosenVersions.services);
  const contentId = computeSetContentId(view, stack, listOwnVolumes({ set, volumes }), set.missing_volumes);
  const volumeRepositories = listVolumeRepositories(
    view,
    set,
    volumes.filter(({ backup }) => isBuiltIn(backup)),
  );
  const { images, warnings } = await collectImages(execution, objects.services, progress);
  const manifest = { ...objects, set, volumes, images, feature_level: getClusterLevel(view) };
  const [key] = resolveAnyTarget(view, set.target).recovery_keys;
  const encryptedManifest = await sealManifest(manifest, must(key, 'the recovery key of a target with sets'));
  const repositories = listSetDestinations(view, set);
  if (repositories.length === 0) throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why: 'its repository is gone' });
  async function* writeArchive(): AsyncGenerator<Buffer> {
    yield* writeTar(async (add) => {
      await add({ name: MANIFEST_FILE, size: encryptedManifest.length, content: [encryptedManifest] });
      await add(createTextFile('volumes.tsv', formatVolumeList(manifest)));
      await packArtifacts(execution, manifest, add, progress);
    }) as AsyncIterable<Buffer>;
  }
  const storeArchive = (repository: ResticRepository) =>
    runWithTimeout(
      clock,
      createBackupTimeLimit('backup', getBackupTimeout(policy), execution.signal),
      async (signal) => {
        const tags = {
          node: formatNodeName(view, nodeId),
          generation: 0,
          set: toBackupSetTags(
            set,
            volumeRepositories,
            repositories.flatMap(({ held }) => held?.id ?? []),
          ),
        };
        const request = {
          ...tags,
          repository,
          create: isNewRepository(execution.record.status, repository),
          source: { kind: 'set' } as const,
        };
        const store = (isRepeatable: boolean) =>
          callNode(nodeId, 'backup-store', { ...request, isRepeatable }, { signal, upload: writeArchive() });
        const { snapshot } = await store(true).catch((error: unknown) => {
          if (!hasCode(error, 'REPOSITORY_LOCKED')) throw error;
          return store(false);
        });
        // This write fails if another manager has become the leader, so a former leader never confirms a snapshot.
        await execution.advance(() => ({ record: { status: withRepository(execution.record.status, repository) } }));
        const sets = [...storedSets, { ...set, snapshot }];
        const spared = listSparedSets(sets, execution.record, clock.now()).map((each) => each.snapshot);
        return callNode(
          nodeId,
          'backup-confirm',
          { repository, snapshot, keep: getBackupSetRetention(policy), suspect: set.suspect, spared },
          { signal },
        );
      },
    );
  const confirmWarnings: string[] = [];
  for (const repository of repositories) confirmWarnings.push(...(await storeArchive(repository)).warnings);
  progress.end();
  const [summary, moment] = [{ snapshot: set.id, bytes: set.bytes }, parseTime(set.time)];
  const withResult = (status: BackupStatus): BackupStatus => {
    if (set.suspect) return withSuspectBackup(status, summary, moment);
    // A set that lacks an image must not keep later sets from being made.
    const content_id = warnings.length > 0 ? '' : contentId;
    if (lacksVolumes(set)) return { ...status, failure: '', given_up: '', suspect: null, content_id };
    const holder_ids = repositories.flatMap(({ held }) => held?.nodeId ?? []).sort();
    return { ...withGoodBackup(status, summary, moment, content_id), holder_ids };
  };
  await execution.advance(() => ({
    record: {
      status: withResult(execution.record.status),
      partial_set: lacksVolumes(set) ? set : null,
      pins: pinResult(execution.context, execution.record, set.id),
    },
    operation: {
      set,
      progress: null,
      warnings: [
        ...new Set([...execution.operation.warnings, ...chosenVersions.warnings, ...warnings, ...confirmWarnings]),
      ],
    },
  }));
}

/** The list is for users who restore with restic alone. */
const formatVolumeList = (manifest: SetManifest): string =>
  listOwnVolumes(manifest)
    .map(
      ({ name, backup: { cluster_id: clusterId, volume_id: volumeId, snapshot, at } }) =>
        `${name}\t${formatRepositoryFolder({ clusterId, volumeId })}\t${snapshot}\t${at}\n`,
    )
    .join('');

async function checkRepositoryIfDue(execution: StackOperationRun, earlier: readonly BackupSet[]): Promise<void> {
  const [{ status }, { set, automatic }, { now }] = [execution.record, execution.operation, execution.context];
  if (!isCheckDue(status, now) || mayPostponeCheck({ target: set.target, automatic, earlier }, status, now)) return;
  for (const repository of listSetDestinations(execution.view, execution.operation.set)) {
    const { found, warnings } = await checkRepository(
      { ...execution.caller, isDeferrable: automatic },
      repository,
      status,
    );
    await execution.advance(() => ({
      record: { status: { ...execution.record.status, ...found } },
      operation: { warnings: [...execution.operation.warnings, ...warnings] },
    }));
    if (found.damage) return;
  }
}
