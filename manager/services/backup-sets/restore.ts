/**
 * Restores a backup set (the backup of a whole stack). The stored operation goes through the phases `preparing`,
 * `copying` (the data is staged beside the volumes), `replacing` and `starting`. No service stops before all data is
 * staged, and none starts before all data is in place.
 */
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNamedAfter } from '../../../model/access/volume-owners.js';
import { WRITE_RECORDS_LEVEL } from '../../../model/features/table.js';
import { OWNERS_LEVEL } from '../../../model/features/table.js';
import { isUnderWay, lastRequested } from '../../../model/revision/stack-history.js';
import { stopTimeOf } from '../../../model/route/drain.js';
import { toSecond } from '../../../model/volume/spans.js';
import type { BackupSet, StackOperation, StackRevision, VolumeOperation } from '../../../proto/types.js';
import { clusterIdOf } from '../../data/backups/repository.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { variablesRestore } from '../../rules/objects/variables.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { hasEnded, isLost } from '../../rules/tasks/task.js';
import { updated, withOperation } from '../../rules/volumes/operation.js';
import type { StoreChange } from '../../store/types.js';
import { accept } from '../deploys/request.js';
import { confinementsOf, write } from '../deploys/revision.js';
import { servicesOf } from '../deploys/stack.js';
import { setStopped } from '../requests/stop-start.js';
import { loadImages, unpackArtifacts } from './artifacts.js';
import { repositoryOf, setsIn } from './catalog.js';
import { chooseSet } from './choice.js';
import { foldersToReset, recordFirstWrites, unreachedCopies } from './folders.js';
import { lineageAfter } from './lineage.js';
import type { VolumePlacement } from './plan-volumes.js';
import { volumesAtWork } from './record.js';
import { planRestore, type RestorePlan } from './restore-plan.js';
import { readSet } from './set-archive.js';
import { searchBinds } from './socket-search.js';
import type { StackRun } from './stack-run.js';

/** Returns the message for the user. */
export async function restore(run: StackRun): Promise<string> {
  if (run.isIn('preparing')) await prepare(run);
  if (run.isIn('copying')) await awaitStaging(run);
  if (run.isIn('replacing')) await replace(run);
  await awaitServices(run);
  const { kind, set, message } = run.operation;
  return kind === 'test'
    ? `the backup set ${set.id} of ${toSecond(set.time)} can be restored: all services of its copy became healthy`
    : message;
}

async function prepare(run: StackRun): Promise<void> {
  const { view, stack, operation } = run;
  const set = operation.set.id === '' ? await lastSet(run, operation.set) : operation.set;
  const planOptions = { ...operation, stack };
  const manifest = await readSet(view, run.caller, set, async (manifest, rest) => {
    await unpackArtifacts(
      run,
      { ...manifest, services: planRestore(run.context, manifest, planOptions).services },
      rest,
    );
    return manifest;
  });
  const binds = await searchBinds(run.options, manifest, stack, run.signal);
  const plan = (): RestorePlan => planRestore(run.context, manifest, planOptions, binds);
  await recordFirstWrites(run, plan().services); // so that an error comes before any service stops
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
        set,
        services,
        warnings,
        variables,
        volumes: volumes.map(({ source, record }) => ({ ...source, id: record.id })),
      },
      changes: [...creations, ...volumeRequests(run, volumes)],
    };
  });
}

async function lastSet({ view, caller }: StackRun, place: BackupSet): Promise<BackupSet> {
  return chooseSet(await setsIn(caller, repositoryOf(view, place)), { ...place, set: '', at: '' }, place.cluster_id)
    .set;
}

function volumeRequests(
  { view, stack, operation: { id }, context }: StackRun,
  placements: readonly VolumePlacement[],
): StoreChange[] {
  const volumes = placements.map(({ record }) => record.id);
  return placements.map(({ source, record, nodeId }) => {
    const services = [...new Set([...record.services, ...source.services])].filter(
      (name) => !record.spread_services.includes(name),
    );
    // The volume may be created before any service mounts it, and then needs the label of its creator.
    const isOwn = clusterLevel(view) >= OWNERS_LEVEL && isNamedAfter(record.name, stack);
    const creator = record.creator || (isOwn ? stack : '');
    const input = {
      id,
      stack,
      volumes,
      kind: 'restore',
      node_id: nodeId,
      backup: source.backup,
      replace: true,
    } as const;
    return {
      action: view.volumes.get(record.id) ? 'update' : 'create',
      kind: 'volume',
      object: withOperation(context, { ...record, services, creator }, 'restore', input),
    };
  });
}

async function awaitStaging(run: StackRun): Promise<void> {
  const { view, operation } = run;
  await run.until(() =>
    volumesAtWork(view, operation).every((volume) => volume.operation?.progress?.phase === 'staged'),
  );
  await run.advance(() => {
    if (run.operation.cancelled) throw swarmError('CANCELLED', { why: 'a user has cancelled it' });
    const staged = volumesAtWork(view, operation);
    // Write the volumes too, so that this transaction conflicts with a concurrent request that preempts their restores.
    return staged.length < operation.volumes.length
      ? {}
      : { operation: { phase: 'replacing' }, changes: staged.map(updated) };
  });
  if (run.isIn('copying')) await run.volumeResults();
}

/**
 * Keeps the services stopped until the volumes' operations have ended, even if a user starts one meanwhile. Returns the
 * results of those operations.
 */
async function keepStopped(run: StackRun): Promise<VolumeOperation[]> {
  const { view, stack, operation } = run;
  const isStarted = (): boolean => servicesOf(view, stack).some(({ stopped }) => !stopped);
  do {
    await stopServices(run);
    await run.until(() => isStarted() || volumesAtWork(view, operation).length === 0);
  } while (isStarted());
  return run.volumeResults();
}

/**
 * Resets the project folders that have been written to since the set was made. Runs after the services have stopped,
 * when no task can write to another folder.
 */
async function requestResets(run: StackRun): Promise<void> {
  const { view, stack } = run;
  const { services, volumes, warnings } = run.operation;
  const doubts = await recordFirstWrites(run, services);
  await run.advance(() => {
    const restored = volumes
      .flatMap(({ id }) => view.volumes.get(id) ?? [])
      .map((record) => ({ record, nodeId: record.node_id }));
    const resets = foldersToReset(view, stack, services, restored);
    return {
      operation: {
        volumes: [...volumes, ...resets.map(({ source, record }) => ({ ...source, id: record.id }))],
        warnings: [...new Set([...warnings, ...doubts, ...unreachedCopies(view, services)])],
      },
      changes: volumeRequests(run, resets),
    };
  });
}

async function replace(run: StackRun): Promise<void> {
  const { view, stack } = run;
  const { set } = run.operation;
  await keepStopped(run);
  await requestResets(run);
  const done = `restored from the backup set ${set.id}`;
  const notes = new Set((await keepStopped(run)).map(({ message }) => message.replace(done, '')));
  await run.advance(() => ({
    record: lineageAfter(set, stack, clusterIdOf(view)),
    operation: { phase: 'starting', message: [done, ...notes].join('') },
    changes: [
      ...deployOf(run.context, stack, run.operation),
      ...variablesRestore(view, stack, run.operation.variables),
    ],
  }));
}

/** Waits until all tasks have stopped, since even a task without a volume could write to a restored database. */
export async function stopServices(run: StackRun): Promise<void> {
  const { view } = run;
  const live = servicesOf(view, run.stack);
  await setStopped(run.options, { refs: live.map(({ id }) => id), stopped: true });
  const tasks = () => live.flatMap(({ id }) => [...view.tasks.byService(id)]);
  const patience = limits.stop_wait_ms + stopTimeOf(tasks());
  await run.until(() => tasks().every((task) => task.node_id === '' || hasEnded(task) || isLost(task, view)), patience);
}

/**
 * Returns a deploy that removes the services and creates them again. With an update instead, canaries or an automatic
 * rollback would run the replaced version on the restored data.
 */
function deployOf(moment: Moment, stack: string, { id, set, services, author }: StackOperation): StoreChange[] {
  const request = {
    ...{
      stack,
      id,
      restores: 0,
      rollback_on_failure: false,
      rollback_within: 0,
      lost_folders: [],
      sources: null,
      convert_folders: [],
      set_variables: [],
      // The user has consented with the restore request, and the data has been replaced since then.
      accept_older_data: clusterLevel(moment.view) >= WRITE_RECORDS_LEVEL,
    },
    follows: lastRequested(moment.view.stackRevisions.byStack(stack))?.request_id ?? '',
    remove_services: servicesOf(moment.view, stack).map(({ spec }) => spec.name),
    services: services.map(({ spec }) => ({
      spec,
      version: 0,
      keeps_replicas: false,
      forces: false,
      run_skipped: false,
    })),
    timeout: millisToNanos(limits.set_start_ms),
    name: `backup set ${set.id}${set.release && `: ${set.release}`}`,
  };
  const { changes, asked } = accept(moment, request, { author });
  const steps = asked.steps.map((step) => {
    const { run_skipped = false, stopped = false } = services.find(({ spec }) => spec.name === step.service) ?? {};
    return { ...step, run_skipped, stopped, dependents: [] };
  });
  // Removals come first and stopped services last, since a new service is created stopped if all others in its stack
  // are.
  steps.sort((a, b) => Number(b.removes) - Number(a.removes) || Number(a.stopped) - Number(b.stopped));
  const revision = { ...asked, steps, confinements: confinementsOf(services) };
  return changes.map((change) => (change.object === asked ? write('create', revision) : change));
}

async function awaitServices(run: StackRun): Promise<void> {
  const { id, kind } = run.operation;
  const own = (): StackRevision[] =>
    run.view.stackRevisions.byStack(run.stack).filter(({ request_id }) => request_id === id);
  await run.until(() => !own().some(isUnderWay));
  const { state, message = 'the stack was removed' } = own()[0] ?? {};
  if (state === 'succeeded' || (state === 'untried' && kind === 'restore')) return;
  throw swarmError('STACK_OPERATION_FAILED', {
    why: `the services have not become healthy: ${message || 'all are stopped'}`,
  });
}
