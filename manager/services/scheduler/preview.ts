/**
 * Predicts the effect of service specifications: which tasks are created, restarted and stopped, which would find no
 * node, and which services would be down. A forecast (forecast.ts) decides about the tasks.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { forEachInSteps, mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { changesMounts } from '../../../model/dataset/comparison.js';
import { listFoldersBecomingVolumes } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isAssetJob } from '../../../model/service/asset-jobs.js';
import { isInCanaryTrial } from '../../../model/service/canary.js';
import { getJobSize, isJob, isNewRun, isOneOffJob } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import { withSharing } from '../../../model/volume/default-sharing.js';
import { getDataNodeId } from '../../../model/volume/sharing.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { PreviewResponse } from '../../../proto/gen/swarm/v1/PreviewResponse.js';
import type { ServicePreview } from '../../../proto/gen/swarm/v1/ServicePreview.js';
import { makeService, isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { ANY_DATA_CONSENT, withDataBinding } from '../../rules/datasets/changes.js';
import { completeDowntimes } from '../../rules/disruption/downtime.js';
import { predictScheduledDowntime } from '../../rules/disruption/scheduled-downtime.js';
import { shouldRunAgain } from '../../rules/specs/service-writes.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { withCanaryPhase } from '../orchestrator/canary.js';
import { Forecast, isLive, isPlaced } from './forecast.js';
import {
  countStopFirstTasks,
  fitsNowhere,
  predictConversionDowntime,
  predictUpdateDowntime,
  reserveRoom,
  toTaskChanges,
  waitsForInactiveNode,
  type PredictedTaskChanges,
  type UpdateAction,
} from './update-downtime.js';

export interface SchedulingPreviewInput {
  /** Complete and valid specifications, as they would be created or, if the name exists, updated. */
  specs: readonly ServiceSpec[];
  /** The names of the services to remove. Unknown names are ignored. */
  remove_services: readonly string[];
  /** If set, jobs get their specifications, but do not run, unless they copy assets. */
  skips_jobs?: boolean | undefined;
  is_rollback?: boolean | undefined;
  /** The names of new services that are created stopped. */
  stopped_services?: { values: readonly string[] } | null | undefined;
  /** The names of new services that get `docker_semantics`. */
  docker_services?: readonly string[];
}

/** Changes nothing. Returns one entry for each spec, and then one for each removed service. */
export function* simulateChanges(
  view: StoreView,
  input: SchedulingPreviewInput,
  now: Millis,
): PausableWork<Pick<PreviewResponse, 'services' | 'downtimes'>> {
  const draft = createStoreDraft(view);
  const forecast = yield* Forecast.load(
    draft,
    now,
    input.specs.map((spec) => ({ spec })),
  );
  const removed = input.remove_services.flatMap((name) => view.services.byName(name) ?? []);
  for (const service of removed) forecast.removeService(service);
  const untried = new Map<Service, number>();
  let budget: number = limits.preview_replicas_max;
  const proposed = yield* mapInSteps(input.specs.entries(), ([index, spec]) => {
    const requested = buildProposedService(view, input, spec, index);
    const service = withAssumedConsent(
      { view, now },
      withSharing(view, view.services.get(requested.id), requested, input.specs),
    );
    const live = spec.mode.replicated ? [...view.tasks.byService(service.id)].filter(isLive).length : 0;
    // At least one new task of each service is simulated, since it reveals requirements that no node meets.
    const wanted = countConcurrentTasks(spec);
    const simulated = Math.min(wanted, live + Math.max(1, budget));
    budget -= Math.max(0, simulated - live);
    untried.set(service, wanted - simulated);
    forecast.putService(service, withoutWaits(withConcurrentTasks(service, simulated), now));
    return service;
  });
  yield* forecast.reconcile();
  const action = input.is_rollback ? 'rollback' : 'update';
  const { downtimes, stopFirstCounts } = yield* predictUpdateDowntimes(view, forecast, proposed, action);
  yield* forecast.settle(() => proposed.every((service) => hasAllTasks(forecast, service)));
  const changes = yield* mapInSteps([...proposed, ...removed], (service) => ({
    service,
    taskChanges: toTaskChanges(forecast.listSlots(service.id)),
  }));
  /** An update whose new tasks fit on no node stops no task, unless it only waits until a node is active again. */
  const expected = downtimes.flatMap((downtime) => {
    const change = changes.find(({ service }) => service.spec.name === downtime.service);
    if (downtime.action !== action || !change || !fitsNowhere(change)) return downtime;
    return waitsForInactiveNode(change, view) ? { ...downtime, is_deferred: true } : [];
  });
  const planned = { ...draft, tasks: view.tasks, volumes: view.volumes };
  yield* forEachInSteps(proposed, (service) =>
    expected.push(...predictScheduledDowntime(planned, service, view.services.get(service.id)?.spec)),
  );
  return {
    services: yield* mapInSteps(changes, ({ service, taskChanges }) => ({
      ...toServicePreview(service.spec, taskChanges, untried.get(service) ?? 0),
      stopped_first_tasks: stopFirstCounts.get(service) ?? 0,
    })),
    downtimes: completeDowntimes(view, expected, draft),
  };
}

/** Must run before the forecast has placed or stopped a task, since the old tasks keep their room during an update. */
function* predictUpdateDowntimes(
  view: StoreView,
  forecast: Forecast,
  services: readonly Service[],
  action: UpdateAction,
): PausableWork<{ downtimes: ServiceDowntime[]; stopFirstCounts: Map<Service, number> }> {
  const { state } = forecast;
  const before = { view, nodes: state.nodes, resetTask: state.resetTask.bind(state) };
  const convertedFolders = services.flatMap(({ id, spec }) => {
    const stored = view.services.get(id);
    return stored ? listFoldersBecomingVolumes(stored.spec, spec) : [];
  });
  const downtimes: ServiceDowntime[] = [];
  const stopFirstCounts = new Map<Service, number>();
  /** Tasks that start beside the old ones, and so take up resources that later services cannot use. */
  const reserved: Task[] = [];
  yield* forEachInSteps(services, (service) => {
    const change = { service, taskChanges: toTaskChanges(forecast.listSlots(service.id)) };
    stopFirstCounts.set(service, countStopFirstTasks(before, change, action));
    const paused = predictConversionDowntime(view, service, convertedFolders);
    downtimes.push(...(paused.length > 0 ? paused : predictUpdateDowntime(before, change, action)));
    reserved.push(...reserveRoom(before, change, action));
  });
  for (const { id } of reserved) state.resetTask(id, undefined);
  return { downtimes, stopFirstCounts };
}

/** Whether the forecast has nothing more to show of the service. A job's run begins when the last one has stopped. */
function hasAllTasks(forecast: Forecast, { id, spec }: Service): boolean {
  return forecast
    .listSlots(id)
    .every(({ after, created }) => (created ? isPlaced(created) : after.length > 0 || !isJob(spec)));
}

/** Returns the service as it would be stored with the spec. */
function buildProposedService(
  view: StoreView,
  { specs, remove_services, skips_jobs, stopped_services, docker_services = [] }: SchedulingPreviewInput,
  spec: ServiceSpec,
  index: number,
): Service {
  const stored = remove_services.includes(spec.name) ? undefined : view.services.byName(spec.name);
  const staysSkipped = stored !== undefined && stored.run_skipped && !shouldRunAgain(spec, stored.spec);
  const listNeighbors = (): ServiceSpec[] => [
    ...specs,
    ...Array.from(view.services.byStack(spec.labels[STACK_LABEL] ?? ''), (service) => service.spec),
  ];
  const run_skipped = staysSkipped || (skips_jobs === true && isOneOffJob(spec) && !isAssetJob(listNeighbors(), spec));
  if (stored && isSameMessage(stored.spec, spec)) return { ...stored, run_skipped };
  const version = { index: view.index + 1 };
  const job_status = isNewRun(spec, stored?.spec) ? { job_iteration: version } : (stored?.job_status ?? null);
  const fields = { spec, version, spec_version: version, job_status, run_skipped };
  if (stored) return { ...makeService({ ...stored, ...fields }), spec };
  const stopped =
    stopped_services?.values.includes(spec.name) ||
    joinsStoppedStack(spec, view.services.byStack(spec.labels[STACK_LABEL] ?? ''));
  const docker_semantics = docker_services.includes(spec.name);
  return makeService({ id: `preview-${index + 1}`, stopped, docker_semantics, ...fields });
}

/**
 * A switch to older data is either refused as a whole, or made with consent. So its tasks never wait for that data, and
 * the old ones stop as in any update.
 */
function withAssumedConsent(moment: StoreMoment, service: Service): Service {
  const stored = moment.view.services.get(service.id);
  return changesMounts(stored?.spec, service.spec)
    ? withDataBinding(moment, stored, service, ANY_DATA_CONSENT)
    : service;
}

/**
 * A plan shows where a deploy ends: after its dependencies, the backup before an app upgrade and the promotion of its
 * canaries. A paused update begins again.
 */
function withoutWaits(service: Service, now: Millis): Service {
  const update_status = isInCanaryTrial(service) ? withCanaryPhase(service, 'promoted', now).update_status : null;
  return { ...service, spec: { ...service.spec, depends_on: [], canary: null }, app_upgrade: null, update_status };
}

/** Returns how many tasks of a replicated service or job run at once, and 0 for a global one. */
function countConcurrentTasks(spec: ServiceSpec): number {
  if (!spec.mode.replicated_job) return spec.mode.replicated?.replicas ?? 0;
  const { concurrent, completions } = getJobSize(spec);
  return Math.min(concurrent, completions);
}

function withConcurrentTasks(service: Service, count: number): Service {
  const { spec } = service;
  if (count === countConcurrentTasks(spec)) return service;
  const limited = spec.mode.replicated
    ? { replicated: { replicas: count } }
    : { replicated_job: { max_concurrent: count, total_completions: count } };
  return { ...service, spec: { ...spec, mode: { ...spec.mode, ...limited } } };
}

/** `untried` is the number of further tasks that would need a node at once, but were not simulated. */
function toServicePreview(
  spec: ServiceSpec,
  { restarted, stopped, added }: PredictedTaskChanges,
  untried: number,
): Omit<ServicePreview, 'stopped_first_tasks'> {
  const unplaced = added.filter((task) => !isPlaced(task));
  const created = spec.mode.replicated_job ? getJobSize(spec).completions : added.length + untried;
  /** Tasks without a slot stay on their node. */
  const moved = restarted.filter((task, index) => {
    const successor = added[index];
    return task.slot > 0 && successor && isPlaced(successor) && successor.node_id !== getDataNodeId(task);
  });
  return {
    name: spec.name,
    created_tasks: added.length === 0 ? 0 : created,
    restarted_task_ids: restarted.map(({ id }) => id),
    moved_task_ids: moved.map(({ id }) => id),
    stopped_tasks: stopped.length,
    unplaced_tasks: unplaced.length === 0 ? 0 : unplaced.length + untried,
    unplaced_reason: unplaced[0]?.status.err ?? '',
  };
}
