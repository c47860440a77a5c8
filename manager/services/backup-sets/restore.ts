/**
 * Restores a backup set. A restore test does the same with a temporary copy of the stack.
 *
 * The stored operation goes through the phases `preparing`, `copying` (the data is staged beside the volumes),
 * `replacing` and `starting`. No service stops before all data is staged, and none starts before all data is in place.
 * `operation.set` identifies the backup set. `run` is the current execution of the operation, and `run.advance` commits
 * one transaction that updates it.
 */
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { hasStackPrefix } from '../../../model/access/volume-owners.js';
import { getServiceImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { listDockerServices } from '../../../model/revision/docker-services.js';
import { isRevisionInProgress, findLastRequestedRevision } from '../../../model/revision/stack-history.js';
import { computeMaxStopTime } from '../../../model/route/drain.js';
import { lacksVolumes, formatMissingVolumes, isPartialSet } from '../../../model/stack/partial-set.js';
import { formatRestoredReleaseName } from '../../../model/stack/restored-name.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { makeService } from '../../../proto/objects.js';
import type { BackupSet, StackBackup, StackOperation, StackRevision, VolumeOperation } from '../../../proto/types.js';
import { isNodeGone } from '../../data/backups/nodes.js';
import { getClusterId } from '../../data/backups/repository.js';
import { buildVariablesRestore } from '../../rules/objects/variables.js';
import { hasTerminated, isOnLostNode } from '../../rules/tasks/task.js';
import { listRestoredOwners } from '../../rules/tasks/anonymous-volumes.js';
import { buildVolumeUpdate, withOperation } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { findRestoredSources } from '../deploys/definitions.js';
import { acceptDeploy } from '../deploys/request.js';
import { collectConfinements, writeRevision } from '../deploys/revision.js';
import { listStackServices } from '../deploys/stack.js';
import { setStopped } from '../requests/stop-start.js';
import { ANY_DATA_CONSENT } from '../../rules/datasets/changes.js';
import { encodeConsent } from '../../../model/questions/consent.js';
import { loadImages, unpackArtifacts } from './artifacts.js';
import { waitForCopy } from './await-copy.js';
import { getBackupSetRepository, listBackupSetsInRepository } from './catalog.js';
import { chooseBackupSet } from './choose-set.js';
import { planFolderResets, recordFirstWrites, describeUnreachableCopies } from './folders.js';
import { computeLineage } from './lineage.js';
import type { RestoredVolumePlacement } from './plan-volumes.js';
import { listBusyVolumes } from './record.js';
import { startStoppedServices } from './restart.js';
import { describeReadOnlyFolders } from './restore-folders.js';
import { listStoppedWarnings, planStackRestore, type StackRestorePlan } from './restore-plan.js';
import { readBackupSet } from './set-archive.js';
import { classifyBindSources } from './socket-search.js';
import type { StackOperationRun } from './stack-run.js';
import { judgeUncheckedTasks } from './unchecked-tasks.js';

/** Returns the message for the user. */
export async function restoreStack(run: StackOperationRun): Promise<string> {
  if (run.isInPhase('preparing')) await prepareRestore(run);
  if (run.isInPhase('copying')) await waitForStaging(run);
  if (run.operation.data_only) return replaceDataOnly(run);
  if (run.isInPhase('replacing')) await replaceData(run);
  const revision = await waitForServices(run);
  const { kind, set, message, rehearsal } = run.operation;
  // A rehearsal judges only the new version.
  const outcome = kind === 'test' && !rehearsal ? await judgeRestoreTest(run, revision) : message;
  if (lacksVolumes(set)) return `${outcome}. That set lacks ${formatMissingVolumes(set)}`;
  return isPartialSet(set)
    ? `${outcome}. It has not restored ${formatMissingVolumes(set)}, which that set lacks`
    : outcome;
}

/**
 * Reads the backup set, makes its files and images available, creates the objects that the stack needs, and begins to
 * restore the volumes.
 */
async function prepareRestore(run: StackOperationRun): Promise<void> {
  const { view, stack, operation } = run;
  /**
   * A scheduled restore test has no id of a backup set. It names only the stack and the place where backups are stored,
   * and takes the latest backup set. A rehearsal has the id, but not the snapshot.
   */
  const backupSet = operation.set.snapshot === '' ? await findBackupSet(run, operation.set) : operation.set;
  const planOptions = { ...operation, stack };
  const manifest = await readBackupSet(view, run.caller, backupSet, async (manifest, entries) => {
    if (operation.data_only) return { ...manifest, images: [] };
    await unpackArtifacts(
      run,
      { ...manifest, services: planStackRestore(run.context, manifest, planOptions).services },
      entries,
    );
    return manifest;
  });
  const binds = operation.data_only ? undefined : await classifyBindSources(run.options, manifest, stack, run.signal);
  const plan = (): StackRestorePlan => planStackRestore(run.context, manifest, planOptions, binds);
  await recordFirstWrites(run, plan().services); // now, so that it fails before any service stops
  const warnings = await loadImages(
    run,
    manifest.images,
    plan().volumes.map(({ nodeId }) => nodeId),
  );
  // One transaction per object, since a single object may fill a transaction.
  for (const creation of plan().creations) await run.advance(() => ({ changes: [creation] }));
  await run.advance(() => {
    const { creations, variables, volumes, services } = plan();
    return {
      operation: {
        phase: 'copying',
        set: backupSet,
        services,
        warnings,
        variables,
        volumes: volumes.map(({ source, record }) => ({ ...source, id: record.id })),
      },
      changes: [...creations, ...startVolumeRestores(run, volumes)],
    };
  });
}

async function findBackupSet({ view, caller }: StackOperationRun, location: BackupSet): Promise<BackupSet> {
  return chooseBackupSet(
    await listBackupSetsInRepository(caller, getBackupSetRepository(view, location)),
    { ...location, set: location.id, at: '' },
    location.cluster_id,
  ).set;
}

/**
 * Begins a restore operation on each volume. The volume's record lists the `services` that must run on its node. Those
 * in `spread_services` now run several tasks at a time, and are no longer tied to one node, so they are left out.
 */
function startVolumeRestores(
  { view, stack, operation: { id }, context }: StackOperationRun,
  placements: readonly RestoredVolumePlacement[],
): StoreChange[] {
  const volumes = placements.map(({ record }) => record.id);
  return placements.map(({ source, record, nodeId }) => {
    const services = [...new Set([...record.services, ...source.services])].filter(
      (name) => !record.spread_services.includes(name),
    );
    // The restore may create the volume before any service mounts it. The volume then needs the label that names the
    // stack which created it (`creator`).
    const creator = record.creator || (hasStackPrefix(record.name, stack) ? stack : '');
    const host_folder = source.host_folder && {
      ...source.host_folder,
      arriving_services: record.host_folder?.arriving_services ?? [],
    };
    const input = {
      id,
      stack,
      volumes,
      kind: 'restore',
      node_id: nodeId,
      backup: source.backup,
      // Consent while the node is lost does not make its copy stale, should it return with later writes.
      replace: !isNodeGone(view, record.node_id),
    } as const;
    return {
      action: view.volumes.get(record.id) ? 'update' : 'create',
      kind: 'volume',
      object: withOperation(context, { ...record, services, creator, host_folder }, 'restore', input),
    };
  });
}

async function waitForStaging(run: StackOperationRun): Promise<void> {
  const { view, operation } = run;
  await run.waitUntil(() =>
    listBusyVolumes(view, operation).every((volume) => volume.operation?.progress?.phase === 'staged'),
  );
  await run.advance(() => {
    if (run.operation.cancelled) throw swarmError('CANCELLED', { why: 'a user has cancelled it' });
    const staged = listBusyVolumes(view, operation);
    // Write the volumes unchanged, so that this transaction conflicts with a concurrent request that interrupts their
    // restores.
    return staged.length < operation.volumes.length
      ? {}
      : { operation: { phase: 'replacing' }, changes: staged.map(buildVolumeUpdate) };
  });
  if (run.isInPhase('copying')) await run.waitForVolumeResults();
}

/**
 * Keeps the services stopped until the volumes' operations have ended, even if a user starts one meanwhile. Returns the
 * results of those operations.
 */
async function keepStopped(run: StackOperationRun): Promise<VolumeOperation[]> {
  const { view, stack, operation } = run;
  const isStarted = (): boolean => listStackServices(view, stack).some(({ stopped }) => !stopped);
  do {
    await stopStackServices(run);
    await run.waitUntil(() => isStarted() || listBusyVolumes(view, operation).length === 0);
  } while (isStarted());
  return run.waitForVolumeResults();
}

/**
 * A deploy fills some volumes with uploaded files ("project folders"). This resets them to those files, if tasks have
 * first written to them after the backup set was made. Runs after the services have stopped, so that no task can write
 * to a further such volume.
 */
async function startFolderResets(run: StackOperationRun): Promise<void> {
  const { view, stack } = run;
  const { services, volumes, warnings } = run.operation;
  /**
   * `recordFirstWrites` makes sure that the cluster store knows each such volume that a task has written to, and
   * returns warnings about nodes that do not answer.
   */
  const nodeWarnings = await recordFirstWrites(run, services);
  await run.advance(() => {
    const restored = volumes
      .flatMap(({ id }) => view.volumes.get(id) ?? [])
      .map((record) => ({ record, nodeId: record.node_id }));
    const resets = planFolderResets(view, stack, services, restored);
    return {
      operation: {
        volumes: [...volumes, ...resets.map(({ source, record }) => ({ ...source, id: record.id }))],
        warnings: [...new Set([...warnings, ...nodeWarnings, ...describeUnreachableCopies(view, services)])],
      },
      changes: startVolumeRestores(run, resets),
    };
  });
}

/**
 * Stops the services, waits until the volumes have their restored data, and deploys the services of the backup set.
 * `computeLineage` records which backup set the stack's data now comes from.
 */
async function replaceData(run: StackOperationRun): Promise<void> {
  const { view, stack } = run;
  const { set } = run.operation;
  await keepStopped(run);
  await startFolderResets(run);
  const successMessage = `restored from the backup set ${set.id}`;
  const notes = new Set((await keepStopped(run)).map(({ message }) => message.replace(successMessage, '')));
  for (const warning of listStoppedWarnings(stack, run.operation.services)) notes.add(`. ${warning}`);
  await run.advance(() => ({ changes: listRestoredOwners(view, run.operation.volumes).map(buildVolumeUpdate) }));
  await run.advance(() => ({
    record: {
      ...computeLineage(set, stack, getClusterId(view)),
      reverted_images: collectRevertedImages(run),
      // The suspect data is gone, and the advice to restore would now discard new writes.
      status: { ...run.record.status, suspect: null },
      secondary: run.record.secondary && {
        ...run.record.secondary,
        status: { ...run.record.secondary.status, suspect: null },
      },
    },
    operation: { phase: 'starting', message: [successMessage, ...notes].join('') },
    changes: [
      ...createRestoreDeploy(run.context, stack, run.operation),
      ...buildVariablesRestore(view, stack, run.operation.variables),
    ],
  }));
}

/** Like `replaceData`, for a stack that keeps its services. Returns the message for the user. */
async function replaceDataOnly(run: StackOperationRun): Promise<string> {
  if (run.isInPhase('replacing')) {
    const [result] = await keepStopped(run);
    await run.advance(() => ({ operation: { phase: 'starting', message: result?.message ?? '' } }));
  }
  const failure = await startStoppedServices(run);
  if (failure !== undefined) throw createUnhealthyError(run, failure);
  return run.operation.message;
}

/** The restore creates the services anew, so their own records would not keep `x-auto-update` from these images. */
function collectRevertedImages({ view, record, operation }: StackOperationRun): StackBackup['reverted_images'] {
  const entries = operation.services.flatMap(({ spec }) => {
    const image = view.services.byName(spec.name)?.app_upgrade?.image ?? record.reverted_images[spec.name];
    return image === undefined || isSameImage(image, getServiceImage(spec)) ? [] : [[spec.name, image] as const];
  });
  return Object.fromEntries(entries);
}

/** Waits until all tasks have stopped, since even a task without a volume could write to a restored database. */
export async function stopStackServices(run: StackOperationRun): Promise<void> {
  const { view } = run;
  const liveServices = listStackServices(view, run.stack);
  await setStopped(run.options, { refs: liveServices.map(({ id }) => id), stopped: true });
  const tasks = () => liveServices.flatMap(({ id }) => [...view.tasks.byService(id)]);
  const timeout = limits.stop_wait_ms + computeMaxStopTime(tasks());
  await run.waitUntil(
    () => tasks().every((task) => task.node_id === '' || hasTerminated(task) || isOnLostNode(task, view)),
    timeout,
  );
}

/**
 * Returns a deploy that removes the services and creates them again. With an update instead, canaries or an automatic
 * rollback would run the replaced version on the restored data.
 */
function createRestoreDeploy(
  moment: StoreMoment,
  stack: string,
  { id, set, services, author }: StackOperation,
): StoreChange[] {
  const request = {
    ...{
      stack,
      id,
      restores: 0,
      rollback_on_failure: false,
      rollback_within: 0,
      lost_folders: [],
      sources: null,
      files: null,
      commit: null,
      convert_folders: [],
      set_variables: [],
      // Allow data that is older than what the services last used: the user has agreed to that by requesting the
      // restore, and the data is already replaced.
      ...encodeConsent(ANY_DATA_CONSENT),
      // The images belong to the restored data, so this is no upgrade.
      skip_backup: true,
    },
    follows: findLastRequestedRevision(moment.view.stackRevisions.byStack(stack))?.request_id ?? '',
    remove_services: listStackServices(moment.view, stack).map(({ spec }) => spec.name),
    services: services.map(({ spec }) => ({
      spec,
      version: 0,
      keeps_replicas: false,
      forces: false,
      run_skipped: false,
    })),
    timeout: millisToNanos(limits.set_start_ms),
    name: formatRestoredReleaseName(set),
  };
  const { changes, requested } = acceptDeploy(moment, request, { author });
  const steps = requested.steps.map((step) => {
    const { run_skipped, stopped, restored_hostnames } =
      services.find(({ spec }) => spec.name === step.service) ?? makeService({});
    return { ...step, run_skipped, stopped, restored_hostnames, dependents: [] };
  });
  // Removals come first and stopped services last, since a new service is created stopped if all other services in its
  // stack are stopped.
  steps.sort((a, b) => Number(b.removes) - Number(a.removes) || Number(a.stopped) - Number(b.stopped));
  const sources = findRestoredSources(moment.view, stack, set);
  const revision = {
    ...requested,
    steps,
    sources,
    confinements: collectConfinements(services),
    docker_services: listDockerServices(services),
  };
  return changes.map((change) => (change.object === requested ? writeRevision('create', revision) : change));
}

/** A deploy ends as `untried` if all its services are stopped. That is enough for a restore, but not for a test. */
async function waitForServices(run: StackOperationRun): Promise<StackRevision> {
  const { id, kind } = run.operation;
  const listOwnRevisions = (): StackRevision[] =>
    run.view.stackRevisions.byStack(run.stack).filter(({ request_id }) => request_id === id);
  const hasEnded = (): boolean => !listOwnRevisions().some(isRevisionInProgress);
  await (kind === 'test' ? waitForCopy(run, hasEnded) : run.waitUntil(hasEnded));
  const [revision] = listOwnRevisions();
  if (revision?.state === 'succeeded' || (revision?.state === 'untried' && kind === 'restore')) return revision;
  throw createUnhealthyError(run, revision ? revision.message || 'all are stopped' : 'the stack was removed');
}

async function judgeRestoreTest(run: StackOperationRun, revision: StackRevision): Promise<string> {
  const { failure, doubt } = await judgeUncheckedTasks(run, revision);
  if (failure !== undefined) throw createUnhealthyError(run, failure);
  const { id, time } = run.operation.set;
  const result = doubt === undefined ? 'became healthy' : `run, but ${doubt}`;
  return `the backup set ${id} of ${truncateToSecond(time)} can be restored: all services of its copy ${result}`;
}

function createUnhealthyError({ view, operation }: StackOperationRun, cause: string): Error {
  const hint = operation.kind === 'test' ? describeReadOnlyFolders(view, operation) : '';
  return swarmError('STACK_OPERATION_FAILED', { why: `the services have not become healthy: ${cause}${hint}` });
}
