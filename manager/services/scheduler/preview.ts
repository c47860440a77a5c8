/**
 * Predicts the effect of service specifications: which tasks are created, restarted and stopped, and which would find
 * no node. It runs the scheduler on a draft (a temporary, changeable copy) of the cluster store. The functions are
 * generators, which yield so that the manager can do other work in between. For each service, `taskChanges` has the
 * tasks that free their resources (`leaving`), the new ones (`coming`), and the number of new ones that are not
 * simulated (`untried`).
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { forEachInSteps, mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { changesMounts } from '../../../model/dataset/comparison.js';
import { listKeptDirectories } from '../../../model/directories/shared-writers.js';
import { listFoldersBecomingVolumes } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isNewRun, isOneOffJob } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { withSharedVolumes } from '../../../model/volume/default-sharing.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { getDataNodeId } from '../../../model/volume/sharing.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { PreviewResponse } from '../../../proto/gen/swarm/v1/PreviewResponse.js';
import type { ServicePreview } from '../../../proto/gen/swarm/v1/ServicePreview.js';
import { makeService, isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { withDataBinding } from '../../rules/datasets/changes.js';
import { completeDowntimes } from '../../rules/disruption/downtime.js';
import { predictScheduledDowntime } from '../../rules/disruption/scheduled-downtime.js';
import { runsKnownServer } from '../../rules/placement/directory-requirement.js';
import { withAssumedImages } from '../../rules/placement/filters/images.js';
import { withOwnerTask, findOwnerTask } from '../../rules/tasks/pods.js';
import { hasTerminated, isOnLostNode } from '../../rules/tasks/task.js';
import { reconcileVolumeRecords } from '../../rules/volumes/records.js';
import { startsBesideOld } from '../../rules/volumes/task-order.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { mustFollowMembers } from '../orchestrator/pods.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass, type SchedulingDecision } from './schedule.js';
import { predictTaskChanges, type PredictedTaskChanges } from './task-changes.js';
import {
  countStopFirstTasks,
  fitsNowhere,
  predictConversionDowntime,
  predictUpdateDowntime,
  reserveRoom,
  waitsForInactiveNode,
  type PredictedServiceUpdate,
} from './update-downtime.js';

export interface SchedulingPreviewInput {
  /** Complete and valid specifications, as they would be created or, if the name exists, updated. */
  specs: readonly ServiceSpec[];
  /** The names of the services to remove. Unknown names are ignored. */
  remove_services: readonly string[];
  /** If set, jobs get their specifications, but do not run. */
  skips_jobs?: boolean | undefined;
  is_rollback?: boolean | undefined;
  /** The names of new services that are created stopped. */
  stopped_services?: { values: readonly string[] } | null | undefined;
}

/**
 * Predicts the state after the whole change: stopped tasks are gone, and new tasks use their resources. (During a
 * start-first update, both need resources for a short time.) Changes nothing, and depends only on the arguments.
 * Returns one entry for each spec, and then one for each removed service.
 */
export function* simulateChanges(
  view: StoreView,
  { specs, remove_services, skips_jobs, is_rollback, stopped_services }: SchedulingPreviewInput,
  now: Millis,
): PausableWork<Pick<PreviewResponse, 'services' | 'downtimes'>> {
  const clock: Pick<Clock, 'now'> = { now: () => now };
  const draft = createStoreDraft(view);
  const state = yield* ClusterState.load(draft, clock);
  /** Images that are never pulled count as present, since they are copied to the nodes. */
  const images = specs.flatMap(({ task_template: { container_spec: container } }) =>
    container.never_pull ? [container.image] : [],
  );
  for (const info of state.nodes.values()) info.node = withAssumedImages(info.node, images);
  const proposed: PredictedServiceUpdate[] = [];
  const stopFirstCounts = new Map<Service, number>();
  const action = is_rollback ? 'rollback' : 'update';
  const downtimes: ServiceDowntime[] = [];
  /**
   * Tasks that start beside the old ones. They take up resources while the downtimes of the later services are
   * predicted.
   */
  const reserved: Task[] = [];
  const convertedFolders = specs.flatMap((spec) => {
    const stored = view.services.byName(spec.name);
    return stored ? listFoldersBecomingVolumes(stored.spec, spec) : [];
  });
  let replicaBudget: number = limits.preview_replicas_max;
  for (const [index, spec] of specs.entries()) {
    const requested = buildProposedService(view, spec, index, stopped_services?.values);
    const service = withAssumedConsent(
      { view, now },
      withSharedVolumes(view, view.services.byName(spec.name), requested),
    );
    const isSkipped = skips_jobs && isOneOffJob(spec);
    // At least one task of each service is simulated, since it reveals requirements that no node meets.
    const taskChanges = isSkipped
      ? predictRemoval(service, view)
      : yield* predictTaskChanges(service, view, now, Math.max(1, replicaBudget));
    replicaBudget -= Math.max(0, taskChanges.added.length - taskChanges.restarted.length);
    const change = { service, taskChanges };
    proposed.push(change);
    stopFirstCounts.set(service, countStopFirstTasks(state, change, action));
    const paused = predictConversionDowntime(view, service, convertedFolders);
    downtimes.push(...(paused.length > 0 ? paused : predictUpdateDowntime(state, change, action)));
    reserved.push(...reserveRoom(state, change, action));
    yield;
  }
  for (const { id } of reserved) state.resetTask(id, undefined);
  const removals = remove_services.flatMap((name) => {
    const service = view.services.byName(name);
    return service ? [{ service, taskChanges: predictRemoval(service, view) }] : [];
  });
  const allChanges = [...proposed, ...removals];
  for (const { taskChanges } of allChanges)
    yield* forEachInSteps(taskChanges.leaving, ({ id }) => state.resetTask(id, undefined));
  for (const { service } of proposed) draft.services.put(service);
  for (const { service } of removals) draft.services.remove(service.id);
  yield* forEachInSteps(proposed, ({ service }) =>
    downtimes.push(...predictScheduledDowntime(draft, service, view.services.get(service.id)?.spec)),
  );
  yield* addDraftVolumes(draft, allChanges);
  for (const task of allChanges.flatMap(({ taskChanges }) => taskChanges.leaving))
    if (!isOnLostNode(task, view) && (runsKnownServer(task, view) || listKeptDirectories(task, view).length > 0))
      draft.tasks.put(toStopped(task));
  const leaving = new Set(allChanges.flatMap(({ taskChanges }) => taskChanges.leaving.map(({ id }) => id)));
  for (const { service, taskChanges } of allChanges)
    yield* forEachInSteps(taskChanges.added, (task) =>
      state.resetTask(task.id, attachToOwner(task, service, draft, leaving)),
    );
  const decisions = yield* scheduleForPreview(state, now);
  const unschedulable = new Map(
    proposed.flatMap((change) => (fitsNowhere(change, decisions, view) ? [[change.service.spec.name, change]] : [])),
  );
  /** An update whose new tasks fit on no node stops no task, unless it only waits until a node is active again. */
  const expected = downtimes.flatMap((downtime) => {
    const blocked = downtime.action === action ? unschedulable.get(downtime.service) : undefined;
    if (!blocked) return downtime;
    return waitsForInactiveNode(blocked, view) ? { ...downtime, is_deferred: true } : [];
  });
  return {
    services: yield* mapInSteps(allChanges, ({ service, taskChanges }) => ({
      ...toServicePreview(service.spec.name, taskChanges, decisions),
      stopped_first_tasks: stopFirstCounts.get(service) ?? 0,
    })),
    downtimes: completeDowntimes(view, expected, draft),
  };
}

/**
 * If the task joins the network namespace of another service (the owner of its pod), ties it to an owner task that
 * stays. The task is left untied if the owner is placed again too, since the owner then looks for a node that suits all
 * members of the pod.
 */
function attachToOwner(task: Task, { spec }: Service, view: StoreView, leaving: ReadonlySet<string>): Task {
  const owner = findOwnerTask(task, spec, view);
  return owner && !leaving.has(owner.id) && !mustFollowMembers(owner, view) ? withOwnerTask(task, owner) : task;
}

/**
 * Places all pending tasks. Returns the decisions by task id. Unlike the real scheduler, it does not wait for nodes to
 * check host paths.
 */
function* scheduleForPreview(state: ClusterState, now: Millis): PausableWork<Map<string, SchedulingDecision>> {
  state.waitsForPathChecks = false;
  const byTask = new Map<string, SchedulingDecision>();
  yield* forEachInSteps(yield* runSchedulingPass(state, now), (decision) => byTask.set(decision.from.id, decision));
  return byTask;
}

/**
 * Adds to the draft the volume records that the volume tracker would create. Pauses for moves or backups (`hold`), and
 * searches of the nodes for existing data (`survey`), count as finished. No node is queried, so a volume without a
 * record counts as new.
 */
function* addDraftVolumes(draft: StoreDraft, changes: readonly PredictedServiceUpdate[]): PausableWork {
  const names = new Set<string>();
  for (const { service, taskChanges } of changes) {
    const { leaving, restarted, added } = taskChanges;
    const [stopping, starting] = [leaving.filter(hasVolumes), added.filter(hasVolumes)];
    for (const task of stopping) {
      if (restarted.includes(task) && startsBesideOld([task], service, draft)) continue;
      draft.tasks.put(toStopped(task));
    }
    for (const task of starting) draft.tasks.put(task);
    for (const name of [...stopping, ...starting].flatMap(listNodeIndependentVolumeNames)) names.add(name);
    yield;
  }
  for (const name of names) {
    for (const change of reconcileVolumeRecords(draft, name, '')) {
      if (change.action === 'remove') draft.volumes.remove(change.object.id);
      else if (change.kind === 'volume') draft.volumes.put(change.object);
    }
    for (const volume of draft.volumes.byName(name)) draft.volumes.put({ ...volume, survey: 'done', hold: null });
    yield;
  }
}

const toStopped = (task: Task): Task => ({
  ...task,
  desired_state: 'shutdown',
  status: { ...task.status, state: 'shutdown' },
});

const hasVolumes = (task: Task): boolean => listNodeIndependentVolumeNames(task).length > 0;

/**
 * Returns the service as it would be stored with the spec. If the spec is unchanged, this is the stored service itself.
 */
function buildProposedService(
  view: StoreView,
  spec: ServiceSpec,
  index: number,
  stoppedNames: readonly string[] = [],
): Service {
  const stored = view.services.byName(spec.name);
  if (stored && isSameMessage(stored.spec, spec)) return stored;
  const version = { index: view.index + 1 };
  const job_status = isNewRun(spec, stored?.spec) ? { job_iteration: version } : (stored?.job_status ?? null);
  if (stored) return { ...makeService({ ...stored, job_status, spec }), spec, version, spec_version: version };
  const stopped =
    stoppedNames.includes(spec.name) || joinsStoppedStack(spec, view.services.byStack(spec.labels[STACK_LABEL] ?? ''));
  return makeService({ id: `preview-${index + 1}`, spec, stopped, version, spec_version: version, job_status });
}

/**
 * A switch to older data is either refused as a whole, or made with consent. So its tasks never wait for that data, and
 * the old ones stop as in any update.
 */
function withAssumedConsent(moment: StoreMoment, service: Service): Service {
  const stored = moment.view.services.get(service.id);
  return changesMounts(stored?.spec, service.spec)
    ? withDataBinding(moment, stored, service, { acceptsOlderData: true, acceptsEmptyData: true })
    : service;
}

function predictRemoval(service: Service, view: StoreView): PredictedTaskChanges {
  const leaving = [...view.tasks.byService(service.id)].filter((task) => !hasTerminated(task));
  return { restarted: [], stopped: leaving.filter(isDesiredToRun), leaving, added: [], created: 0 };
}

function toServicePreview(
  name: string,
  taskChanges: PredictedTaskChanges,
  decisions: ReadonlyMap<string, SchedulingDecision>,
): Omit<ServicePreview, 'stopped_first_tasks'> {
  const unplaced = taskChanges.added.filter((task) => decisions.get(task.id)?.node === undefined);
  return {
    name,
    created_tasks: taskChanges.created,
    restarted_task_ids: taskChanges.restarted.map((task) => task.id),
    moved_task_ids: listMovedTasks(taskChanges, decisions).map((task) => task.id),
    stopped_tasks: taskChanges.stopped.length,
    unplaced_tasks: unplaced.length === 0 ? 0 : unplaced.length + (taskChanges.untried ?? 0),
    unplaced_reason: getUnplacedReason(unplaced, decisions),
  };
}

/**
 * Returns the restarted tasks whose successor (the new task in the same slot) would not get the node with their data.
 * Tasks without a slot stay on their node.
 */
function listMovedTasks(
  { restarted, added }: PredictedTaskChanges,
  decisions: ReadonlyMap<string, SchedulingDecision>,
): Task[] {
  if (restarted.length === 0) return [];
  const nodes = new Map(added.map((task) => [task.slot, decisions.get(task.id)?.node?.id]));
  return restarted.filter(
    (task) => task.slot > 0 && (nodes.get(task.slot) ?? getDataNodeId(task)) !== getDataNodeId(task),
  );
}

function getUnplacedReason([first]: readonly Task[], decisions: ReadonlyMap<string, SchedulingDecision>): string {
  return first ? (decisions.get(first.id)?.to.status.err ?? '') : '';
}
