/**
 * Decides which version of a service a slot runs. Pure.
 *
 * Usually that is the current version. But the earlier version stays in use while an update is paused, is deferred
 * until other services are ready, or tries canaries. Its lost tasks are then replaced, and it can be moved and scaled.
 *
 * A version is represented as a copy of the service with that version's specification. Past versions are stored as
 * revisions, whose outcome is `well` if they have run stably.
 */
import { STACK_LABEL } from '../../../model/labels.js';
import { getPublishedPorts } from '../../../model/network/needs.js';
import { findLastGoodServiceRevision } from '../../../model/revision/service-history.js';
import { isSameTaskTemplate, withCurrentRegistryLogin } from '../../../model/revision/version.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { keepsStableVersion } from '../../../model/service/canary.js';
import { isMigrationService } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isUpdateDeferred, isUpdatePaused } from '../../../model/service/update-state.js';
import { isAfter, isDesiredToRun } from '../../../model/task/state.js';
import { makeRoute } from '../../../proto/objects.js';
import type { EndpointSpec, Service, Task } from '../../../proto/types.js';
import { listReferencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { mayContinueWith } from '../datasets/changes.js';
import { hasTakenOverSlot } from './head-start.js';
import { isTaskOutdated, isUnschedulable, isRunningAsDesired } from './task.js';
import { isOlderThanData } from './image-verdict.js';

/**
 * The fields that identify the version from which a task was created. `route_ports` are the ports to which the reverse
 * proxy sends requests, and `confinement` holds the restrictions of the user who deployed it.
 */
type TaskVersionSource = Pick<Task, 'spec' | 'spec_version' | 'ports' | 'route_ports' | 'confinement'>;

/**
 * Returns the service in the version that the slot with these tasks should run. Falls back to the current version if
 * the earlier one refers to a removed secret, config or network, or would mount a volume or folder with older data than
 * the service last wrote.
 * `keepsStableVersion` is true while the new version runs only as a canary, or has failed as one. `service` must be the
 * stored object, not a result of this function.
 */
export function resolveSlotVersion(tasks: readonly Task[], service: Service, view: StoreView): Service {
  const version = choosePreferredVersion(tasks, service, view);
  if (version === service || !isOlderThanData(view, service, version.spec.task_template)) return version;
  // After an app upgrade, an old task may go on serving, but gets no successor with its image.
  return tasks.some((task) => isRunningAsDesired(task, view)) ? version : service;
}

function choosePreferredVersion(tasks: readonly Task[], service: Service, view: StoreView): Service {
  if (tasks.at(-1)?.canary) return service;
  if ((isUpdatePaused(service) || isUpdateDeferred(service)) && isMigration(service, view)) return service;
  if (isPausedAfterFailure(service, view) && !keepsStableVersion(service)) {
    // A failed version is not tried again, neither beside the version that serves nor in new slots.
    const last = findLastServingTask(tasks, view);
    return last ? resolveTaskVersion(last, service, view) : (findStableVersion(service, view) ?? service);
  }
  if (!isUpdateDeferred(service) && !keepsStableVersion(service)) return service;
  const serving = tasks.findLast((task) => isRunningAsDesired(task, view));
  return serving ? resolveTaskVersion(serving, service, view) : (findStableVersion(service, view) ?? service);
}

/**
 * Whether the service is a schema migration. An earlier version of a migration must never be started automatically,
 * since the schema may be newer.
 */
export function isMigration({ spec }: Service, view: StoreView): boolean {
  const stack = Array.from(view.services.byStack(spec.labels[STACK_LABEL] ?? ''), (service) => service.spec);
  return isMigrationService(stack, spec);
}

/**
 * Returns the service in the version that `tasks` serve. This is the current version as soon as one running task has
 * it.
 */
export function resolveServingVersion(tasks: readonly Task[], service: Service, view: StoreView): Service {
  if (isJob(service.spec)) return service;
  const ordinary = tasks.filter(({ canary }) => !canary);
  const serving = ordinary.filter((task) => isRunningAsDesired(task, view));
  const representative = serving.find((task) => !isTaskOutdated(task, service, view)) ?? serving.at(-1);
  return representative
    ? resolveTaskVersion(representative, service, view)
    : resolveSlotVersion(ordinary, service, view);
}

/**
 * Whether the update is paused. A paused rollback counts too if its target has never run stably, but another revision
 * has.
 */
function isPausedAfterFailure({ id, spec, update_status: status }: Service, view: StoreView): boolean {
  if (status?.state !== 'rollback_paused') return status?.state === 'paused';
  const goodRevisions = view.serviceRevisions.byService(id).filter(({ outcome }) => outcome === 'well');
  return (
    goodRevisions.length > 0 &&
    !goodRevisions.some((one) => isSameTaskTemplate(one.spec.task_template, spec.task_template))
  );
}

const resolveTaskVersion = (task: Task, service: Service, view: StoreView): Service =>
  (isTaskOutdated(task, service, view) ? buildEarlierVersion(task, service, view) : undefined) ?? service;

/**
 * Returns the service in the last earlier version that ran stably. If the revision history has none, returns the
 * version of the task that served last.
 */
export function findStableVersion(service: Service, view: StoreView): Service | undefined {
  const cached = stableVersionCache.get(service);
  if (cached?.index === view.index) return cached.version;
  const source = findStableSource(service, view);
  const version = source && buildEarlierVersion(source, service, view);
  stableVersionCache.set(service, { index: view.index, version });
  return version;
}

/** Cached because every slot of a reconciliation needs the stable version, and computing it scans all tasks. */
const stableVersionCache = new WeakMap<Service, { index: number; version: Service | undefined }>();

function findStableSource(service: Service, view: StoreView): TaskVersionSource | undefined {
  const isEarlier = (task: Task): boolean =>
    !task.canary && isAfter(task.status.state, 'new') && isTaskOutdated(task, service, view);
  const tasks = [...view.tasks.byService(service.id)].filter(isEarlier);
  const goodRevision = findLastGoodServiceRevision(view.serviceRevisions.byService(service.id).slice(0, -1));
  if (!goodRevision) return findLastServingTask(tasks, view);
  // The revision's tasks may have been force-restarted since, which creates no revision. New tasks must match the
  // running ones, so prefer an existing task as the source.
  const { task_template: spec } = goodRevision.spec;
  const tasksByVersion = [...new Map(tasks.map((task) => [task.spec_version.index, task])).values()];
  const matchingTask = tasksByVersion
    .sort((a, b) => a.spec_version.index - b.spec_version.index)
    .findLast((task) => isSameTaskTemplate(task.spec, spec));
  const ports = { ports: getPublishedPorts(goodRevision.spec), route_ports: listRoutePorts(goodRevision.spec) };
  return (
    matchingTask ?? { spec, spec_version: goodRevision.spec_version, confinement: goodRevision.confinement, ...ports }
  );
}

/**
 * Returns undefined if that version can no longer run: it refers to a removed object, or would get older data than the
 * service last wrote.
 */
function buildEarlierVersion(source: TaskVersionSource, service: Service, view: StoreView): Service | undefined {
  const { spec, spec_version, ports, confinement } = source;
  if (!areReferencesStored(spec, view) || !mayContinueWith(view, service, { ...service.spec, task_template: spec }))
    return undefined;
  const versions = earlierVersionCache.getOrInsertComputed(service, () => new Map());
  const cached = versions.get(spec_version.index);
  if (cached) return cached;
  const endpoint_spec: EndpointSpec = { mode: service.spec.endpoint_spec?.mode ?? 'vip', ports };
  const task_template = withCurrentRegistryLogin(service.spec.task_template, spec);
  // Tasks use only the port of a route, so the other fields need not be restored.
  const routes = source.route_ports.map((port) => makeRoute({ port }));
  const version = {
    ...service,
    spec: { ...service.spec, endpoint_spec, routes, task_template },
    spec_version,
    confinement,
  };
  versions.set(spec_version.index, version);
  return version;
}

/**
 * Earlier versions of each stored service, keyed by spec version. Each is built only once, because comparisons of
 * specifications are cached by object identity.
 */
const earlierVersionCache = new WeakMap<Service, Map<number, Service>>();

/** Whether all objects that the template refers to are still stored. */
function areReferencesStored(task_template: Task['spec'], view: StoreView): boolean {
  const tables = { secret: view.secrets, config: view.configs, network: view.networks };
  return (['secret', 'config', 'network'] as const).every((kind) =>
    listReferencedIds({ task_template }, kind).every((id) => tables[kind].get(id) !== undefined),
  );
}

/**
 * Returns the running task, or else the most recently updated task that has served. A task with the flag `ran_well`
 * counts as having served. The flag says that an earlier task of the same version, which may already be deleted, has
 * run stably in the slot.
 */
export function findLastServingTask(tasks: readonly Task[], view: StoreView): Task | undefined {
  const running = tasks.findLast((task) => isRunningAsDesired(task, view));
  if (running) return running;
  return tasks
    .filter((task) => hasTakenOverSlot(task) || task.ran_well)
    .reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
}

/** Whether the task's replacement would have a new version that currently cannot start. */
export function awaitsBlockedUpdate(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service || !isTaskOutdated(task, resolveSlotVersion([task], service, view), view)) return false;
  if (isUpdateDeferred(service)) return true;
  return [...view.tasks.byService(service.id)].some((other) => isDesiredToRun(other) && isUnschedulable(other));
}
