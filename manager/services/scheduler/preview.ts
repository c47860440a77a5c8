/**
 * Predicts the effect of service specifications: which tasks are created, restarted and stopped, and which would find
 * no node.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { eachInSteps, mapInSteps, type Steps } from '../../../lib/slices.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isNewRun, isOneOffJob } from '../../../model/service/mode.js';
import { joinsStoppedStack } from '../../../model/service/stopped.js';
import { isWanted } from '../../../model/task/state.js';
import { tracksVolumes } from '../../../model/volume/binding.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import { placeOfData } from '../../../model/volume/sharing.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { PreviewResponse } from '../../../proto/gen/swarm/v1/PreviewResponse.js';
import type { ServicePreview } from '../../../proto/gen/swarm/v1/ServicePreview.js';
import { makeService, sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { completeDowntimes } from '../../rules/disruption/downtime.js';
import { predictScheduledDowntime } from '../../rules/disruption/scheduled-downtime.js';
import { runsKnownServer } from '../../rules/placement/directory-terms.js';
import { assumingImages } from '../../rules/placement/filters/images.js';
import { joined, ownerTaskFor } from '../../rules/tasks/pods.js';
import { hasEnded } from '../../rules/tasks/task.js';
import { trackVolume } from '../../rules/volumes/records.js';
import { startsBesideOld } from '../../rules/volumes/task-order.js';
import { draftOf, type Draft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { mustFollowMembers } from '../orchestrator/pods.js';
import { ClusterState } from './cluster-state.js';
import { schedule, type Decision } from './schedule.js';
import { successionOf, type Succession } from './succession.js';
import {
  countTasksInTheWay,
  fitsNowhere,
  predictUpdateDowntime,
  reserveRoom,
  type ProposedChange,
} from './update-downtime.js';

export interface PreviewInput {
  /** Complete and valid specifications, as they would be created or, if the name exists, updated. */
  specs: readonly ServiceSpec[];
  /** The names of the services to remove. Unknown names are ignored. */
  remove_services: readonly string[];
  /** If set, jobs get their specifications, but do not run. */
  skips_jobs?: boolean | undefined;
  is_rollback?: boolean | undefined;
}

/**
 * Predicts the state after the whole change: stopped tasks are gone, and new tasks use their resources. (During a
 * start-first update, both need resources for a short time.) Changes nothing, and depends only on the arguments.
 * Returns one entry for each spec, and then one for each removed service.
 */
export function* preview(
  view: StoreView,
  { specs, remove_services, skips_jobs, is_rollback }: PreviewInput,
  now: Millis,
): Steps<Pick<PreviewResponse, 'services' | 'downtimes'>> {
  const clock: Pick<Clock, 'now'> = { now: () => now };
  const draft = draftOf(view);
  const state = yield* ClusterState.of(draft, clock);
  const images = specs.flatMap(({ task_template: { container_spec: it } }) => (it.never_pull ? [it.image] : []));
  for (const info of state.nodes.values()) info.node = assumingImages(info.node, images);
  const proposed: ProposedChange[] = [];
  const inTheWay = new Map<Service, number>();
  const action = is_rollback ? 'rollback' : 'update';
  const downtimes: ServiceDowntime[] = [];
  const reserved: Task[] = [];
  let room: number = limits.preview_replicas_max;
  for (const [at, spec] of specs.entries()) {
    const service = proposedService(view, spec, at);
    const isSkipped = skips_jobs && isOneOffJob(spec);
    // At least one task of each service is simulated, since it reveals requirements that no node meets.
    const succession = isSkipped
      ? removalOf(service, view)
      : yield* successionOf(service, view, now, Math.max(1, room));
    room -= Math.max(0, succession.coming.length - succession.restarted.length);
    const change = { service, succession };
    proposed.push(change);
    inTheWay.set(service, countTasksInTheWay(state, change, action));
    downtimes.push(...predictUpdateDowntime(state, change, action));
    reserved.push(...reserveRoom(state, change, action));
    yield;
  }
  for (const { id } of reserved) state.restore(id, undefined);
  const removals = remove_services.flatMap((name) => {
    const service = view.services.byName(name);
    return service ? [{ service, succession: removalOf(service, view) }] : [];
  });
  const all = [...proposed, ...removals];
  for (const { succession } of all) yield* eachInSteps(succession.leaving, ({ id }) => state.restore(id, undefined));
  for (const { service } of proposed) draft.services.put(service);
  for (const { service } of removals) draft.services.remove(service.id);
  yield* eachInSteps(proposed, ({ service }) =>
    downtimes.push(...predictScheduledDowntime(draft, service, view.services.get(service.id)?.spec)),
  );
  yield* draftVolumes(draft, all);
  for (const task of all.flatMap(({ succession }) => succession.leaving))
    if (runsKnownServer(task, view)) draft.tasks.put(markStopped(task));
  const leaving = new Set(all.flatMap(({ succession }) => succession.leaving.map(({ id }) => id)));
  for (const { service, succession } of all)
    yield* eachInSteps(succession.coming, (task) => state.restore(task.id, besideOwner(task, service, draft, leaving)));
  const decisions = yield* decisionsIn(state, now);
  const stuck = proposed
    .filter((change) => fitsNowhere(change, decisions, view))
    .map(({ service }) => service.spec.name);
  const expected = downtimes.filter((one) => one.action !== action || !stuck.includes(one.service));
  return {
    services: yield* mapInSteps(all, ({ service, succession }) => ({
      ...report(service.spec.name, succession, decisions),
      stopped_first_tasks: inTheWay.get(service) ?? 0,
    })),
    downtimes: completeDowntimes(view, expected),
  };
}

/**
 * Ties the task of a pod's member to an owner task that stays. An owner that is placed again looks for a node that
 * suits its members.
 */
function besideOwner(task: Task, { spec }: Service, view: StoreView, leaving: ReadonlySet<string>): Task {
  const owner = ownerTaskFor(task, spec, view);
  return owner && !leaving.has(owner.id) && !mustFollowMembers(owner, view) ? joined(task, owner) : task;
}

/** Places all pending tasks. Returns the decisions by task id. */
export function* decisionsIn(state: ClusterState, now: Millis): Steps<Map<string, Decision>> {
  state.awaitsAnswers = false;
  const byTask = new Map<string, Decision>();
  yield* eachInSteps(yield* schedule(state, now), (decision) => byTask.set(decision.from.id, decision));
  return byTask;
}

/**
 * Adds to the draft the volume records that the volume tracker would create. Holds and surveys of the nodes count as
 * finished. No node is queried, so a volume without a record counts as new.
 */
export function* draftVolumes(draft: Draft, changes: readonly ProposedChange[]): Steps {
  if (!tracksVolumes(draft.cluster())) return;
  const names = new Set<string>();
  for (const { service, succession } of changes) {
    const { leaving, restarted, coming } = succession;
    const [stopping, starting] = [leaving.filter(hasVolumes), coming.filter(hasVolumes)];
    for (const task of stopping) {
      if (restarted.includes(task) && startsBesideOld([task], service, draft)) continue;
      draft.tasks.put(markStopped(task));
    }
    for (const task of starting) draft.tasks.put(task);
    for (const name of [...stopping, ...starting].flatMap(volumeNamesOf)) names.add(name);
    yield;
  }
  for (const name of names) {
    for (const change of trackVolume(draft, name, '')) {
      if (change.action === 'remove') draft.volumes.remove(change.object.id);
      else if (change.kind === 'volume') draft.volumes.put(change.object);
    }
    for (const volume of draft.volumes.byName(name)) draft.volumes.put({ ...volume, survey: 'done', hold: null });
    yield;
  }
}

const markStopped = (task: Task): Task => ({
  ...task,
  desired_state: 'shutdown',
  status: { ...task.status, state: 'shutdown' },
});

const hasVolumes = (task: Task): boolean => volumeNamesOf(task).length > 0;

/**
 * Returns the service as it would be stored with the spec. If the spec is unchanged, this is the stored service itself.
 */
function proposedService(view: StoreView, spec: ServiceSpec, at: number): Service {
  const stored = view.services.byName(spec.name);
  if (stored && sameMessage(stored.spec, spec)) return stored;
  const version = { index: view.index + 1 };
  const job_status = isNewRun(spec, stored?.spec) ? { job_iteration: version } : (stored?.job_status ?? null);
  if (stored) return { ...makeService({ ...stored, job_status, spec }), spec, version, spec_version: version };
  const stopped = joinsStoppedStack(spec, view.services.byStack(spec.labels[STACK_LABEL] ?? ''));
  return makeService({ id: `preview-${at + 1}`, spec, stopped, version, spec_version: version, job_status });
}

function removalOf(service: Service, view: StoreView): Succession {
  const leaving = [...view.tasks.byService(service.id)].filter((task) => !hasEnded(task));
  return { restarted: [], stopped: leaving.filter(isWanted), leaving, coming: [], created: 0 };
}

function report(
  name: string,
  succession: Succession,
  decisions: ReadonlyMap<string, Decision>,
): Omit<ServicePreview, 'stopped_first_tasks'> {
  const unplaced = succession.coming.filter((task) => decisions.get(task.id)?.node === undefined);
  return {
    name,
    created_tasks: succession.created,
    restarted_task_ids: succession.restarted.map((task) => task.id),
    moved_task_ids: movedOf(succession, decisions).map((task) => task.id),
    stopped_tasks: succession.stopped.length,
    unplaced_tasks: unplaced.length === 0 ? 0 : unplaced.length + (succession.untried ?? 0),
    unplaced_reason: reasonOf(unplaced, decisions),
  };
}

/**
 * Returns the restarted tasks whose successor (the new task in the same slot) would not get the node with their data.
 * Tasks without a slot stay on their node.
 */
function movedOf({ restarted, coming }: Succession, decisions: ReadonlyMap<string, Decision>): Task[] {
  if (restarted.length === 0) return [];
  const nodes = new Map(coming.map((task) => [task.slot, decisions.get(task.id)?.node?.id]));
  return restarted.filter((task) => task.slot > 0 && (nodes.get(task.slot) ?? placeOfData(task)) !== placeOfData(task));
}

function reasonOf([first]: readonly Task[], decisions: ReadonlyMap<string, Decision>): string {
  return first ? (decisions.get(first.id)?.to.status.err ?? '') : '';
}
