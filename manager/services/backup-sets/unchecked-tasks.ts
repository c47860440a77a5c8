/**
 * Judges the tasks of a copy that have no health or readiness check. A deploy accepts such a task after a few seconds,
 * in which it may still read or convert its data. So a test watches it until it listens, or its node calls it `silent`.
 * A rehearsal does not wait for that if the running original listens on nothing.
 */
import { parseTime } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isJob } from '../../../model/service/mode.js';
import { listOriginalPorts } from '../../../model/stack/copy-ports.js';
import { getTaskContainerId } from '../../data/backups/backup-plan.js';
import { isDesiredToRun, isTerminal } from '../../../model/task/state.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { waitForCopy } from './await-copy.js';
import type { StackOperationRun } from './stack-run.js';

export interface UncheckedVerdict {
  /** Why the copy has failed after all. */
  failure: string | undefined;
  /** Says which services only run. Undefined if a check or a port has shown each to work. */
  doubt: string | undefined;
}

/** A node reports a listener only for a task without a check. */
const isUnproven = ({ status: { listener } }: Task): boolean => listener === 'awaited' || listener === 'silent';
const isLive = (task: Task): boolean => isDesiredToRun(task) && !isTerminal(task.status.state);

/** Returns the tasks that the revision's result rests on. A later task only replaces one of them. */
const listWatchedTasks = (view: StoreView, { id }: Service, { ended_at }: StackRevision): Task[] =>
  [...view.tasks.byService(id)].filter(
    (task) => isLive(task) && isUnproven(task) && parseTime(task.created_at) <= parseTime(ended_at),
  );

const listLiveTasks = (view: StoreView, { id }: Service): Task[] => [...view.tasks.byService(id)].filter(isLive);
const awaitsListener = (view: StoreView, service: Service): boolean =>
  listLiveTasks(view, service).some(({ status }) => status.listener === 'awaited');

/** Waits until the nodes have said of each task of these services whether it listens. Workers are left out. */
export async function waitForListeners(run: StackOperationRun, services: readonly Service[]): Promise<void> {
  const areReported = (awaited: readonly Service[]) => () => !awaited.some((each) => awaitsListener(run.view, each));
  const workers = await findWorkers(run, services, areReported(services));
  await waitForCopy(run, areReported(services.filter((service) => !workers.includes(service))));
}

/**
 * Returns the services of a rehearsal's copy whose originals listen on nothing, although they have had as much time as a
 * node gives a task. An original that has just started is waited for, unless `isDecided` comes first.
 */
async function findWorkers(
  run: StackOperationRun,
  services: readonly Service[],
  isDecided: () => boolean,
): Promise<Service[]> {
  const { view, stack, operation } = run;
  const listOriginalTasks = ({ spec }: Service): Task[] => {
    const original = view.services.byName(operation.set.stack + spec.name.slice(stack.length));
    const tasks = original ? listLiveTasks(view, original) : [];
    return tasks.filter((task) => !task.run && task.status.state === 'running');
  };
  const candidates = (operation.rehearsal ? services : [])
    .filter((service) => awaitsListener(view, service))
    .filter(({ spec }) => listOriginalPorts({ service_labels: spec.labels }).length === 0)
    .flatMap((service) => {
      const [oldest] = listOriginalTasks(service).sort(
        (a, b) => parseTime(a.running_since) - parseTime(b.running_since),
      );
      return oldest ? { service, task: oldest, dueAt: parseTime(oldest.running_since) + limits.route_hold_ms } : [];
    });
  const workers: Service[] = [];
  for (const { service, task, dueAt } of candidates) {
    if (dueAt > run.context.now) await waitForCopy(run, isDecided, dueAt - run.context.now);
    if (!isDecided() && (await isSilent(run, task))) workers.push(service);
  }
  return workers;
}

/** A node that is away gives no answer. The copy's own reports decide then. */
async function isSilent({ options, signal }: StackOperationRun, task: Task): Promise<boolean> {
  try {
    const request = { containerId: getTaskContainerId(task) };
    return (await options.callNode(task.node_id, 'task-listens', request, { signal })).isSilent;
  } catch (error) {
    if (signal.aborted || !(error instanceof SwarmError)) throw error;
    return false;
  }
}

/** Judges the services that the copy's revision has changed, once it has succeeded. */
export async function judgeUncheckedTasks(run: StackOperationRun, revision: StackRevision): Promise<UncheckedVerdict> {
  const { view, stack } = run;
  const services = listStackServices(view, stack).filter(
    ({ spec, stack_revision }) => stack_revision === revision.number && !isJob(spec),
  );
  const listTasks = ({ id }: Service): Task[] => [...view.tasks.byService(id)];
  // A program whose earlier version has listened is no worker, however long it takes.
  const servers = services.filter((service) =>
    listTasks(service).some(
      ({ created_at, status }) => status.listener === 'open' && parseTime(created_at) < parseTime(revision.created_at),
    ),
  );
  const findCrashed = (): Service | undefined =>
    services.find((service) => listTasks(service).some((task) => showsLateCrash(task, revision)));
  const findMute = (): Service | undefined =>
    servers.find((service) => listWatchedTasks(view, service, revision).length > 0);
  const isAwaited = (service: Service): boolean =>
    listWatchedTasks(view, service, revision).some(({ status }) => status.listener === 'awaited');
  const areDecided = (awaited: readonly Service[]) => (): boolean =>
    findCrashed() !== undefined || (!findMute() && !awaited.some(isAwaited));
  const workers = await findWorkers(run, services, areDecided(services));
  const isDecided = areDecided(services.filter((service) => !workers.includes(service)));
  await waitForCopy(run, isDecided, parseTime(revision.ended_at) + limits.first_start_ms - run.context.now);

  const [crashed, mute] = [findCrashed(), findMute()];
  const unproven = services
    .filter((service) => listTasks(service).some((task) => isDesiredToRun(task) && isUnproven(task)))
    .map(({ spec }) => spec.name.slice(`${stack}_`.length))
    .sort();
  return {
    failure:
      (crashed && `service ${crashed.spec.name}: a task has failed after its start`) ??
      (mute && `service ${mute.spec.name}: the new version does not listen, as the current one does`),
    doubt:
      unproven.length === 0
        ? undefined
        : `no check or open port shows that ${unproven.join(', ')} ${unproven.length === 1 ? 'works' : 'work'}`,
  };
}

/** With a short task history, only the successor of the failed task is left. */
const showsLateCrash = ({ status, crashes, created_at, updated_at }: Task, { ended_at }: StackRevision): boolean =>
  (status.state === 'failed' && !status.unheard && parseTime(updated_at) > parseTime(ended_at)) ||
  (crashes > 0 && parseTime(created_at) > parseTime(ended_at));
