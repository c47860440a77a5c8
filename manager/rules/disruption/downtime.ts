/**
 * Forecasts the downtime that an action (such as an update, a drain, a backup or a volume move) would cause for
 * services, so that users can be warned. Gathers the inputs from the store for `forecastDowntime`. An `exclusion` is
 * the reason why the new task cannot run beside the old one. Pure.
 */
import { listGroupServices } from '../../../model/disruption/availability.js';
import { forecastDowntime, type DowntimeAction, type DowntimeContext } from '../../../model/disruption/downtime.js';
import { findReplicaSetKey } from '../../../model/disruption/members.js';
import type { DisruptionReason, ReplacingAction } from '../../../model/disruption/order.js';
import { isTaskUp } from '../../../model/service/canary.js';
import { isJob } from '../../../model/service/mode.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isWalReceiver } from '../../../model/volume/archive.js';
import { formatRecordName, listRecordsUsedByTask } from '../../../model/volume/host-folder.js';
import { getDataNodeId } from '../../../model/volume/sharing.js';
import { isStandby } from '../../../model/volume/standby.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import { makeTask } from '../../../proto/objects.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { listPodMembers } from '../tasks/pods.js';
import { hasTerminated, isOnLostNode } from '../tasks/task.js';
import { gatherOrderInput } from '../volumes/task-order.js';
import { isStuck } from './expected-task.js';
import { withAffectedSites } from './sites.js';

/** Whether the task is up and can have clients. One-off tasks of `swarm run` (`task.run`) have none. */
export const isServingClients = (task: Task, view: StoreView): boolean =>
  isDesiredToRun(task) && isTaskUp(task) && !task.run && !isOnLostNode(task, view);

export const listServingTasks = (view: StoreView, service: Service): Task[] =>
  [...view.tasks.byService(service.id)].filter((task) => isServingClients(task, view));

/**
 * Returns the tasks on which clients count: those that serve, or else those that are about to. To stop the latter
 * prolongs an outage that would have ended.
 */
export function listExpectedTasks(view: StoreView, service: Service): Task[] {
  const serving = listServingTasks(view, service);
  if (serving.length > 0) return serving;
  return [...view.tasks.byService(service.id)].filter((task) => isStarting(task, view));
}

function isStarting(task: Task, view: StoreView): boolean {
  if (!isDesiredToRun(task) || hasTerminated(task) || task.run || task.prepared_ahead || task.canary) return false;
  return !isStuck(task) && !isOnLostNode(task, view);
}

/**
 * Whether the service has clients. Jobs have none, and the clients of a database do not use its standby server or the
 * service that archives its WAL.
 */
export const hasClients = ({ spec }: Service): boolean =>
  !isJob(spec) && !isStandby(spec.labels) && !isWalReceiver(spec.labels);

/**
 * Returns the downtime of the service, if any. `service` has the specification of the replacement tasks. `stopping`
 * holds all tasks that the action stops, including those of other services. `isForced` means that the action does not
 * wait until a clustered service can spare a member. The other fields of the last parameter override inputs that the
 * caller knows better.
 */
export function predictDowntime(
  view: StoreView,
  service: Service,
  action: DowntimeAction,
  stopping: readonly Task[],
  { isForced = false, ...overrides }: Partial<DowntimeContext> & { isForced?: boolean | undefined } = {},
): ServiceDowntime[] {
  const ids = new Set(stopping.map(({ id }) => id));
  const serving = listExpectedTasks(view, service);
  const affected = serving.filter(({ id }) => ids.has(id));
  const [firstAffected] = affected;
  if (!firstAffected || !hasClients(service)) return [];
  /** `gatherOrderInput` collects what decides whether a new task starts before the old one stops. */
  const context: DowntimeContext = {
    ...gatherOrderInput(firstAffected, service, view, isReplacing(action) ? action : 'move'),
    ...(!isReplacing(action) && { exclusion: undefined }),
    servingTasks: serving.length,
    affectedTasks: affected.length,
    ...countQuorumMembers(view, service, action, ids, isForced),
    replicaSetSize: countReplicaSet(view, service),
    ...overrides,
  };
  return [forecastDowntime(service.spec, action, context) ?? []].flat();
}

function countReplicaSet(view: StoreView, { spec }: Service): number {
  const key = findReplicaSetKey(spec);
  return key === undefined
    ? 0
    : [...view.services.values()].filter((one) => findReplicaSetKey(one.spec) === key).length;
}

const isReplacing = (action: DowntimeAction): action is ReplacingAction =>
  action === 'update' || action === 'rollback' || action === 'move';

/**
 * Counts the members of the service's quorum group, and how many of them would be unavailable. Members that are already
 * down count only for actions that do not wait for them.
 */
function countQuorumMembers(
  view: StoreView,
  service: Service,
  action: DowntimeAction,
  stopping: ReadonlySet<string>,
  isForced: boolean,
): Pick<DowntimeContext, 'members' | 'affectedMembers'> {
  const services = listGroupServices(view, service);
  if (services.length === 0) return {};
  const expected = services.flatMap((each) => listExpectedTasks(view, each));
  const members = Math.max(expected.length, countReplicas(services));
  if (isReplacing(action)) return { members, affectedMembers: 1 };
  const remaining = expected.filter((task) => !stopping.has(task.id) && isServingClients(task, view));
  const waitsForOthers = !isForced && action !== 'drain' && action !== 'backup';
  const stopped = expected.filter(({ id }) => stopping.has(id));
  return { members, affectedMembers: waitsForOthers ? stopped.length : members - remaining.length };
}

export const countReplicas = (services: readonly Service[]): number =>
  services.reduce((sum, { spec }) => sum + (spec.mode.replicated?.replicas ?? 0), 0);

/** Returns the downtimes from stopping all tasks that use these volumes, at the same time. */
export function predictVolumeDowntimes(
  view: StoreView,
  action: 'volume_move' | 'volume_restore' | 'volume_use' | 'backup',
  volumes: readonly Volume[],
  { isForced = false, reason = action }: { isForced?: boolean | undefined; reason?: DisruptionReason['code'] } = {},
): ServiceDowntime[] {
  const findVolume = (task: Task): Volume | undefined =>
    listRecordsUsedByTask({ ...task, node_id: getDataNodeId(task) }, view).find((used) =>
      volumes.some(({ id }) => id === used.id),
    );
  const tasks = [...new Set(volumes.flatMap(({ name }) => [...view.tasks.byVolume(name)]))].filter(findVolume);
  const downtimes = [...Map.groupBy(tasks, ({ service_id }) => service_id)].flatMap(([id, [task]]) => {
    const service = view.services.get(id);
    const volume = task && findVolume(task);
    const exclusion = { code: reason, subject: volume ? formatRecordName(volume) : '' };
    return service ? predictDowntime(view, service, action, tasks, { exclusion, isForced }) : [];
  });
  return completeDowntimes(view, downtimes);
}

/**
 * Returns the downtimes from a backup that begins once the volumes' tasks run on the node. Tasks that wait for their
 * data count too, since they will serve by then.
 */
export function predictBackupOnNode(view: StoreView, volumes: readonly Volume[], nodeId: string): ServiceDowntime[] {
  const draft = createStoreDraft(view);
  const { status: starting } = makeTask({ status: { state: 'assigned' } });
  for (const volume of volumes) {
    draft.volumes.put({ ...volume, node_id: nodeId });
    for (const task of view.tasks.byVolume(volume.name)) {
      if (!isDesiredToRun(task) || !volume.services.includes(task.service_name)) continue;
      const restart = isServingClients(task, view) ? {} : { status: starting, crashes: 0 };
      draft.tasks.put({ ...task, ...restart, node_id: nodeId });
    }
  }
  return predictVolumeDowntimes(draft, 'backup', volumes);
}

/** Returns the downtimes from the restore of a whole stack's backup over these services. */
export function predictRestoreDowntimes(view: StoreView, services: readonly Service[]): ServiceDowntime[] {
  const tasks = services.flatMap((service) => listExpectedTasks(view, service));
  const downtimes = services.flatMap((service) => predictDowntime(view, service, 'restore', tasks, { isForced: true }));
  return completeDowntimes(view, downtimes);
}

/**
 * Every forecast ends here. Adds the services that stop with others, and the sites that are affected, and sorts the
 * result by name. `planned` has the services as they will be.
 */
export function completeDowntimes(
  view: StoreView,
  downtimes: readonly ServiceDowntime[],
  planned = view,
): ServiceDowntime[] {
  const all = [...downtimes, ...predictPodMemberDowntimes(view, downtimes)];
  return withAffectedSites(all, view, planned).sort(
    (a, b) => Number(a.service > b.service) - Number(a.service < b.service),
  );
}

/** Returns the downtimes of services that share the network namespace of a stopped one (the members of its "pod"). */
function predictPodMemberDowntimes(view: StoreView, downtimes: readonly ServiceDowntime[]): ServiceDowntime[] {
  return downtimes.flatMap(({ service: owner, action, node, schedule, is_deferred: isDeferred }) =>
    listPodMembers(owner, view)
      .filter(({ spec }) => !downtimes.some((other) => other.service === spec.name && other.action === action))
      .flatMap((member) => {
        const exclusion = { code: 'pod', subject: owner } as const;
        // The update parallelism of the pod member's own service is irrelevant here, so all its tasks are assessed as a
        // single task.
        const overrides = { exclusion, servingTasks: 1, affectedTasks: 1, node, schedule, isDeferred };
        return predictDowntime(view, member, action as DowntimeAction, listExpectedTasks(view, member), overrides);
      }),
  );
}
