/**
 * Decides which version of a service a slot runs. Usually that is the present one. But while an update is paused,
 * waits for other services or tries canaries, the earlier version continues: its lost tasks are replaced, and it can be
 * moved and scaled. Pure.
 */
import { STACK_LABEL } from '../../../model/labels.js';
import { portsOf } from '../../../model/network/needs.js';
import { lastGood } from '../../../model/revision/service-history.js';
import { isSameTask, withLoginOf } from '../../../model/revision/version.js';
import { routePortsOf } from '../../../model/route/ports.js';
import { keepsStable } from '../../../model/service/canary.js';
import { isMigrationService } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isPutOff, isUpdatePaused } from '../../../model/service/update-state.js';
import { isAfter, isWanted } from '../../../model/task/state.js';
import { makeRoute } from '../../../proto/objects.js';
import type { EndpointSpec, Service, Task } from '../../../proto/types.js';
import { referencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { mayContinueWith } from '../directories/older-data.js';
import { hasTakenOver } from './head-start.js';
import { isDirty, isRefused, serves } from './task.js';

/** What a task is made from. */
type Source = Pick<Task, 'spec' | 'spec_version' | 'ports' | 'route_ports' | 'confinement'>;

/**
 * Returns the service in the version that the slot with these tasks should run. If a secret, config or network of an
 * earlier version was removed, or it would get older data, it is the present one.
 * `service` must be the stored one, and no result of this function.
 */
export function versionFor(tasks: readonly Task[], service: Service, view: StoreView): Service {
  if (tasks.at(-1)?.canary) return service;
  if ((isUpdatePaused(service) || isPutOff(service)) && migrates(service, view)) return service;
  if (hasFailedToTakeOver(service, view) && !keepsStable(service)) {
    // A version that has failed is not tried beside the one that serves, nor in new slots.
    const last = lastToServe(tasks, view);
    return last ? versionOf(last, service, view) : (stableVersion(service, view) ?? service);
  }
  if (!isPutOff(service) && !keepsStable(service)) return service;
  const serving = tasks.findLast((task) => serves(task, view));
  return serving ? versionOf(serving, service, view) : (stableVersion(service, view) ?? service);
}

/** An earlier version of a migration must never run by itself, since the schema may be newer. */
export function migrates({ spec }: Service, view: StoreView): boolean {
  const stack = Array.from(view.services.byStack(spec.labels[STACK_LABEL] ?? ''), (service) => service.spec);
  return isMigrationService(stack, spec);
}

/** Returns the service in the version that these of its tasks serve: the present one, as soon as one task has that. */
export function servingVersion(tasks: readonly Task[], service: Service, view: StoreView): Service {
  if (isJob(service.spec)) return service;
  const ordinary = tasks.filter(({ canary }) => !canary);
  const serving = ordinary.filter((task) => serves(task, view));
  const guide = serving.find((task) => !isDirty(task, service, view)) ?? serving.at(-1);
  return guide ? versionOf(guide, service, view) : versionFor(ordinary, service, view);
}

/** Whether the update is paused. A rollback to a version that has never run well counts as an update. */
function hasFailedToTakeOver({ id, spec, update_status: status }: Service, view: StoreView): boolean {
  if (status?.state !== 'rollback_paused') return status?.state === 'paused';
  const good = view.serviceRevisions.byService(id).filter(({ outcome }) => outcome === 'well');
  return good.length > 0 && !good.some((one) => isSameTask(one.spec.task_template, spec.task_template));
}

const versionOf = (task: Task, service: Service, view: StoreView): Service =>
  (isDirty(task, service, view) ? asMadeFrom(task, service, view) : undefined) ?? service;

/**
 * Returns the service in the last version before the present one that ran well. If its history names none, it is the
 * version of the task that served last.
 */
export function stableVersion(service: Service, view: StoreView): Service | undefined {
  const known = stable.get(service);
  if (known?.index === view.index) return known.version;
  const source = stableSource(service, view);
  const version = source && asMadeFrom(source, service, view);
  stable.set(service, { index: view.index, version });
  return version;
}

/** Each slot of a decision asks, and the answer takes a look at all tasks. */
const stable = new WeakMap<Service, { index: number; version: Service | undefined }>();

function stableSource(service: Service, view: StoreView): Source | undefined {
  const isEarlier = (task: Task): boolean =>
    !task.canary && isAfter(task.status.state, 'new') && isDirty(task, service, view);
  const tasks = [...view.tasks.byService(service.id)].filter(isEarlier);
  const good = lastGood(view.serviceRevisions.byService(service.id).slice(0, -1));
  if (!good) return lastToServe(tasks, view);
  // Its tasks may have been restarted by force since, which no revision shows. New ones must equal those that run.
  const { task_template: spec } = good.spec;
  const samples = [...new Map(tasks.map((task) => [task.spec_version.index, task])).values()];
  const sample = samples
    .sort((a, b) => a.spec_version.index - b.spec_version.index)
    .findLast((task) => isSameTask(task.spec, spec));
  const ports = { ports: portsOf(good.spec), route_ports: routePortsOf(good.spec) };
  return sample ?? { spec, spec_version: good.spec_version, confinement: good.confinement, ...ports };
}

function asMadeFrom(source: Source, service: Service, view: StoreView): Service | undefined {
  const { spec, spec_version, ports, confinement } = source;
  if (!hasReferences(spec, view) || !mayContinueWith(view, service, { ...service.spec, task_template: spec }))
    return undefined;
  const versions = earlier.get(service) ?? new Map<number, Service>();
  earlier.set(service, versions);
  const known = versions.get(spec_version.index);
  if (known) return known;
  const endpoint_spec: EndpointSpec = { mode: service.spec.endpoint_spec?.mode ?? 'vip', ports };
  const task_template = withLoginOf(service.spec.task_template, spec);
  // Tasks take nothing but the ports from routes.
  const routes = source.route_ports.map((port) => makeRoute({ port }));
  const made = {
    ...service,
    spec: { ...service.spec, endpoint_spec, routes, task_template },
    spec_version,
    confinement,
  };
  versions.set(spec_version.index, made);
  return made;
}

/**
 * Earlier versions of each stored service, by the version of the tasks. Each is made only once, because the comparison
 * of two specifications is cached with the object.
 */
const earlier = new WeakMap<Service, Map<number, Service>>();

/** Whether all objects that the template refers to are still stored. */
function hasReferences(task_template: Task['spec'], view: StoreView): boolean {
  const tables = { secret: view.secrets, config: view.configs, network: view.networks };
  return (['secret', 'config', 'network'] as const).every((kind) =>
    referencedIds({ task_template }, kind).every((id) => tables[kind].get(id) !== undefined),
  );
}

/**
 * Returns the task that runs, or the last one that ended. A successor (`ran_well`) can stand for the task that ran
 * before it, which may already be deleted.
 */
export function lastToServe(tasks: readonly Task[], view: StoreView): Task | undefined {
  const running = tasks.findLast((task) => serves(task, view));
  if (running) return running;
  return tasks
    .filter((task) => hasTakenOver(task) || task.ran_well)
    .reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
}

/** Whether the task's successor would have a new version that cannot start at present. */
export function awaitsBlockedUpdate(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service || !isDirty(task, versionFor([task], service, view), view)) return false;
  if (isPutOff(service)) return true;
  return [...view.tasks.byService(service.id)].some((other) => isWanted(other) && isRefused(other));
}
