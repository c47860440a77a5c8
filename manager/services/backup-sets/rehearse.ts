/**
 * Rehearses an app upgrade: restores a backup set as an isolated copy, and gives the copy the deploy that the original
 * waits for. The copy first runs the old version, so a failure that follows is the new version's, and the new version
 * goes through the same update as it will in the original.
 *
 * The operation is a restore test, which removes its copy whatever the result. A new leader continues by
 * `rehearsal.revision`, the number of the copy's second revision.
 */
import { must } from '../../../lib/assert.js';
import { formatRfc3339, millisToNanos, parseTime, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, hasCode, swarmError } from '../../../lib/errors.js';
import { formatWait } from '../../../lib/format.js';
import { getServiceImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { describeExpectedDowntime } from '../../../model/app-upgrade/rehearsal.js';
import { listFilesetRefs } from '../../../model/project/mounts.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isJob } from '../../../model/service/mode.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isUpdateOnlyMonitoring, isUpdatePaused } from '../../../model/service/update-state.js';
import { getApparentState, isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { AppUpgradeRehearsal } from '../../../proto/gen/swarm/v1/AppUpgradeRehearsal.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import { buildVariablesRestore } from '../../rules/objects/variables.js';
import { isMigration } from '../../rules/tasks/slot-version.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { waitForCopy } from './await-copy.js';
import { buildCopyDeploy, findRehearsedChange, planCopyUpgrade, type RehearsedChange } from './rehearsed-change.js';
import { describeReadOnlyFolders } from './restore-folders.js';
import { listMountedVolumeNames } from './restore-plan.js';
import { restoreStack } from './restore.js';
import { classifyBindSources } from './socket-search.js';
import type { StackOperationRun } from './stack-run.js';
import { judgeUncheckedTasks, waitForListeners } from './unchecked-tasks.js';

/** Returns the message for the user. */
export async function rehearseUpgrade(run: StackOperationRun): Promise<string> {
  if (getRehearsal(run).revision === 0) {
    await startOldVersion(run);
    await deployNewVersion(run);
  }
  if (getRehearsal(run).revision === 0) return 'the change has nothing that a copy could try';
  const { revision, doubt } = await waitForNewVersion(run);
  const downtime = millisToNanos(measureDowntime(run, revision));
  await updateRehearsal(run, { downtime });
  const duration = formatWait(run.context.now - parseTime(run.operation.requested_at));
  const result =
    doubt === undefined ? 'became healthy on a copy of the data' : `runs on a copy of the data, but ${doubt}`;
  return `the new version ${result}. It took ${duration}. ${describeExpectedDowntime(downtime)}`;
}

const getRehearsal = (run: StackOperationRun): AppUpgradeRehearsal => must(run.operation.rehearsal, 'a rehearsal');
const updateRehearsal = (run: StackOperationRun, change: Partial<AppUpgradeRehearsal>): Promise<void> =>
  run.advance(() => ({ operation: { rehearsal: { ...getRehearsal(run), ...change } } }));

async function startOldVersion(run: StackOperationRun): Promise<void> {
  try {
    await restoreStack(run);
  } catch (error) {
    if (!hasCode(error, 'STACK_OPERATION_FAILED') || !run.isInPhase('starting')) throw error;
    if (run.operation.services.every(({ stopped }) => stopped))
      await fail(run, 'the stack is stopped, so its new version was not tried. Start it, and deploy again', '');
    const cause =
      'even the current version does not run in the copy, which has no privileges and reaches nothing outside its stack';
    await fail(
      run,
      `${describeReadOnlyFolders(run.view, run.operation) === '' ? cause : 'even the current version does not run in the copy'}: ${getErrorMessage(error)}`,
      '',
    );
  }
}

async function deployNewVersion(run: StackOperationRun): Promise<void> {
  const { view, stack, operation } = run;
  const change = findRehearsedChange(view, operation);
  await copyFilesets(run, change);
  const binds = await classifyBindSources(run.options, change.manifest, stack, run.signal);
  const plan = () => planCopyUpgrade(run.context, change, { stack, requestId: `${operation.id}.upgrade` }, binds);
  // Whether the old image listens tells what to expect of the new one.
  const upgraded = plan().services.flatMap(({ spec }) => {
    const current = view.services.byName(spec.name);
    return current && !isSameImage(getServiceImage(current.spec), getServiceImage(spec)) ? current : [];
  });
  await waitForListeners(run, upgraded);
  // One transaction per object, since a single object may fill a transaction.
  for (const creation of plan().creations) await run.advance(() => ({ changes: [creation] }));
  await run.advance(() => {
    const copyPlan = plan();
    const deploy = buildCopyDeploy(run.context, copyPlan, operation.author);
    if (!deploy) return {};
    /** The removal of the copy finds its volumes by the operation's services. */
    const known = new Set(operation.services.flatMap(({ spec }) => listMountedVolumeNames(spec)));
    const withNewVolumes = copyPlan.services.filter(({ spec }) =>
      listMountedVolumeNames(spec).some((name) => !known.has(name)),
    );
    return {
      operation: {
        rehearsal: { ...getRehearsal(run), revision: deploy.revision.number },
        services: [...operation.services, ...withNewVolumes],
        variables: copyPlan.variables ?? operation.variables,
      },
      changes: [...deploy.changes, ...buildVariablesRestore(view, stack, copyPlan.variables)],
    };
  });
}

/** Project files belong to one stack, and the set has only those of the old version. */
async function copyFilesets({ stack, options }: StackOperationRun, { manifest }: RehearsedChange): Promise<void> {
  const { filesets } = options;
  const originals = manifest.services.flatMap(({ spec }) => listFilesetRefs(spec.labels, spec.task_template));
  for (const original of originals) {
    const copy = { ...original, stack };
    if (filesets.disk.has(copy)) continue;
    await filesets.fetch(original);
    await filesets.disk.save(copy, (await filesets.disk.openPacked(original)).content);
  }
  await filesets.replicate(originals.map((original) => ({ ...original, stack })));
}

/** Returns the copy's revision, and says which of its services only run. */
async function waitForNewVersion(
  run: StackOperationRun,
): Promise<{ revision: StackRevision; doubt: string | undefined }> {
  const { view, stack } = run;
  const { revision: number } = getRehearsal(run);
  const findRevision = (): StackRevision | undefined =>
    view.stackRevisions.byStack(stack).find((revision) => revision.number === number);
  const hasEnded = (revision = findRevision()): boolean => !revision || !isRevisionInProgress(revision);
  const isDown = (): boolean =>
    listUpdatedServices(view, findRevision()).some((service) => listServingTasks(view, service).length === 0);
  if (getRehearsal(run).down_since === '') {
    await waitForCopy(run, () => hasEnded() || isDown());
    if (!hasEnded()) await updateRehearsal(run, { down_since: formatRfc3339(run.context.now) });
  }
  await waitForCopy(run, () => hasEnded());

  const revision = findRevision();
  if (!revision) return fail(run, 'the copy was removed', '');
  // A deploy may succeed while its updates still monitor their tasks.
  const listChanged = (): Service[] => listChangedBy(view, revision);
  const isMonitored = (service: Service): boolean => !service.stopped && isUpdateOnlyMonitoring(service);
  if (revision.state === 'succeeded') await waitForCopy(run, () => !listChanged().some(isMonitored));
  const untried = listChanged().find(({ stopped }) => stopped);
  if (untried)
    return fail(run, `${untried.spec.name} is stopped, so its new version was not tried`, revision.created_at);
  const failure = revision.state === 'succeeded' ? describeLateFailure(listChanged()) : revision.message;
  if (failure !== undefined) return fail(run, failure, revision.created_at);
  const { failure: crash, doubt } = await judgeUncheckedTasks(run, revision);
  return crash === undefined ? { revision, doubt } : fail(run, crash, revision.created_at);
}

/** Returns for how long services of the copy were down. */
function measureDowntime(run: StackOperationRun, revision: StackRevision): Millis {
  const { view } = run;
  const { down_since } = getRehearsal(run);
  const upSince = listUpdatedServices(view, revision).map((service) =>
    Math.min(run.context.now, ...listServingTasks(view, service).map((task) => parseTime(task.running_since))),
  );
  return down_since === '' ? 0 : Math.max(0, ...upSince.map((time) => time - parseTime(down_since)));
}

/** Returns the services that have got another specification from the revision. */
const listChangedBy = (view: StoreView, { stack, number }: StackRevision): Service[] =>
  listStackServices(view, stack).filter(({ stack_revision }) => stack_revision === number);

function describeLateFailure(services: readonly Service[]): string | undefined {
  const failed = services.find(isUpdatePaused);
  return failed && `service ${failed.spec.name}: ${failed.update_status?.message}`;
}

/** Returns the services that should serve both before and after the revision. */
function listUpdatedServices(view: StoreView, revision: StackRevision | undefined): Service[] {
  if (!revision) return [];
  const isNew = (name: string): boolean => revision.steps.some((step) => step.service === name && !step.service_id);
  return listChangedBy(view, revision).filter(
    (service) =>
      !isNew(service.spec.name) && !isJob(service.spec) && !shouldHaveNoTasks(service) && !isMigration(service, view),
  );
}

const listServingTasks = (view: StoreView, { id }: Service): Task[] =>
  [...view.tasks.byService(id)].filter((task) => isDesiredToRun(task) && isRunningAndReady(task));

/** Records the task whose log explains the failure, among those created at `since` or later, and throws. */
async function fail(run: StackOperationRun, why: string, since: string): Promise<never> {
  const { view, stack } = run;
  const tasks = listStackServices(view, stack)
    .flatMap(({ id }) => [...view.tasks.byService(id)])
    .filter(({ created_at }) => created_at >= since)
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at));
  // A later attempt may only show what the first has left behind.
  const task =
    tasks.find(({ status }) => status.state === 'failed') ??
    tasks.find((each) => getApparentState(each) === 'starting');
  // With a short task history, only the successor of the failed tasks may be left.
  const failed_service = (task ?? tasks.find(({ crashes }) => crashes > 0))?.service_name ?? '';
  await updateRehearsal(run, { failed_task: task?.id ?? '', failed_service });
  const hint = failed_service && `. See "swarm service logs --since 1d ${failed_service}"`;
  throw swarmError('STACK_OPERATION_FAILED', { why: why + hint });
}
