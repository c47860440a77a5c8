/**
 * The orchestrator: the leader's loop that creates the tasks that services and jobs need, and stops those that are no
 * longer wanted. `reconcileServiceById` makes all decisions, as a pure function of the stored state, the time and the
 * HTTP response counts of canaries. This file enqueues the services
 * that an event concerns, commits the decisions, and repeats them until no change is left.
 *
 * - Of tasks, it writes: new tasks (`pending`, or `new` while they wait for addresses or other services), the step from
 *   `new` to `pending` (unless a task waits only for addresses), and `desired_state`. It ends tasks whose node has left
 *   the cluster, and flags a status as `unheard` (only the last known one) while the node is down. In `awaited_member`,
 *   it records which other member of a quorum group a task's stop waits for.
 * - Of services, it writes: `update_status`, the spec during a rollback, a job's `schedule_status` and `force_update`
 *   when a run is due, and a warning about a schedule's time zone.
 * - Of volumes, it writes: the records of written anonymous volumes, and which slot keeps them.
 * - It never places a replicated task (the scheduler does), reports a task's progress (agents do), deletes a task (the
 *   task reaper does), or waits inside a decision.
 */
import { generateId } from '../../../lib/id.js';
import { listRequiredServices } from '../../../model/disruption/dependents.js';
import { isGlobal } from '../../../model/service/job-runs.js';
import { isPortOverdue } from '../../../model/task/readiness.js';
import { isAfter, isDesiredToRun } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { commitFirstBatch } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { listTmpfsPeers } from '../../rules/placement/tmpfs-group.js';
import type { CanaryRequestStats, ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated } from '../../rules/tasks/task.js';
import type { EventOf } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { reconcileServiceById } from './reconcile.js';

/** The first change is decided at once. Those that follow within this time are decided together. */
export const DEBOUNCE_MS = 10;
/**
 * How many services are reconciled concurrently. A lost node concerns hundreds of services, and concurrent writes share
 * raft's round trips.
 */
const CONCURRENT_SERVICES = 64;

/**
 * The flags in a task's status that say whether it is healthy and gets traffic. `withdrawn`: it must get no new
 * connections. The last two concern "quick checks", the health checks that a node runs on a new task ahead of the
 * normal interval. `unconfirmed`: such a check has passed, but the engine has not called the task healthy yet.
 */
const HEALTH_FIELDS = ['not_ready', 'withdrawn', 'unconfirmed', 'passed_quick_checks'] as const;

export type OrchestratorOptions = LoopOptions & { requestStats: CanaryRequestStats };

export class Orchestrator extends KeyedLoop<OrchestratorOptions> {
  readonly name = 'orchestrator';
  protected override readonly minInterval = DEBOUNCE_MS;
  /**
   * A reconciliation changes only its own service and that service's tasks. The exception is the stop of a member of a
   * quorum group. It also rewrites other tasks unchanged, so that a concurrent stop of another member conflicts with it
   * (`StopDecision.locks`).
   */
  protected override readonly concurrency = CONCURRENT_SERVICES;
  /** The services whose last reconciliation waits for a state change of one of their own tasks. */
  readonly #watchingOwnTasks = new Set<string>();
  /** The services with a stranded task: a task that stays on a node that is down, since it cannot run elsewhere. */
  readonly #strandedServices = new Set<string>();
  /** The services whose last reconciliation waits for other services. */
  #waiters = new ServiceWaitIndex();
  /** The services that run a task on each node. */
  readonly #globalServices = new Set<string>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#waiters = new ServiceWaitIndex();
    this.#watchingOwnTasks.clear();
    this.#strandedServices.clear();
  }

  protected async reconcile(serviceId: string): Promise<void> {
    const { store, clock, random, requestStats } = this.options;
    let plan: ReconcilePlan | undefined;
    await commitFirstBatch(store, (view) => {
      plan = reconcileServiceById({ view, now: clock.now(), newId: () => generateId(random), requestStats }, serviceId);
      this.#registerWatches(serviceId, plan);
      return plan.changes;
    });
    if (!plan) return;
    if (plan.changes.length > 0) this.enqueue(serviceId);
    if (plan.wakeAt !== undefined) this.enqueueAfter(serviceId, plan.wakeAt - clock.now());
  }
  /** Records what the plan waits for. This must happen before the next commit, which may come from another service. */
  #registerWatches(serviceId: string, plan: ReconcilePlan): void {
    this.#waiters.set(serviceId, plan.watchedServices);
    if (plan.watchesOwnTasks) this.#watchingOwnTasks.add(serviceId);
    else this.#watchingOwnTasks.delete(serviceId);
    if (plan.isStranded) this.#strandedServices.add(serviceId);
    else this.#strandedServices.delete(serviceId);
  }

  /** Enqueues every service, and removed services that still have tasks. No other function goes through all tasks. */
  protected enqueueAll(): void {
    const { services, tasks } = this.options.store.view;
    this.#globalServices.clear();
    this.enqueueEach(services.values(), ({ id }) => {
      const service = services.get(id); // a service that was removed meanwhile must not be added again
      if (service) this.#enqueueService(service);
    });
    this.enqueueEach(tasks.values(), ({ service_id: id }) => {
      if (!services.get(id)) this.enqueue(id);
    });
  }
  protected readonly watches: StoreEventHandlers = {
    service: ({ action, object }) => {
      this.#enqueueWaiting(object.spec.name);
      this.#enqueueService(object);
      /** The service whose network namespace this one joins. */
      const owner = this.options.store.view.services.byName(object.spec.task_template.network_owner);
      if (owner) this.enqueue(owner.id);
      for (const { id } of listRequiredServices(object.spec, this.options.store.view.services)) this.enqueue(id);
      for (const peer of listTmpfsPeers(object, this.options.store.view)) this.enqueue(peer.id);
      if (action === 'remove') this.#globalServices.delete(object.id);
    },
    task: (event) => {
      this.#enqueueWaiting(event.object.service_name);
      if (this.#isRelevant(event)) this.enqueue(event.object.service_id);
    },
    node: (event) => {
      const needsFullCheck = event.action !== 'update' || event.old.reboot?.until !== event.object.reboot?.until;
      if (needsFullCheck || affectsPlacement(event.old, event.object)) this.#enqueueNode(event.object);
      else if (affectsQuorumMembers(event.old, event.object)) this.#enqueueTasksAndWaiters(event.object);
      // Another node may turn out to have the host paths that a stranded task needs.
      else if (event.old.host_paths !== event.object.host_paths)
        for (const id of this.#strandedServices) this.enqueue(id);
    },
    volume: ({ action, object }) => {
      this.#enqueueVolumeUsers(object.name);
      // The record may come from a removed service of the same name.
      const owner = object.anonymous && this.options.store.view.services.byName(object.anonymous.service);
      if (owner && action === 'create') this.enqueue(owner.id);
    },
    cluster: (event) => {
      if (event.action !== 'update') return;
      const { old, object } = event;
      if (old.feature_level !== object.feature_level) this.enqueueAll();
      // The advice in a waiting task's status depends on the search for backups.
      const isSearchAsBefore = old.unsearched_nodes.length === object.unsearched_nodes.length;
      if (old.spec.on_loss === object.spec.on_loss && isSearchAsBefore) return;
      for (const { name } of this.options.store.view.volumes.values()) this.#enqueueVolumeUsers(name);
      for (const id of this.#strandedServices) this.enqueue(id);
    },
  };
  /**
   * Whether the event may change a decision. Most status reports of a task do not. `relocation` is a request to move
   * the task to another node. A port is overdue if the task has taken too long to open it.
   */
  #isRelevant(event: EventOf<'task'>): boolean {
    if (event.action !== 'update') return event.action === 'remove' && isDesiredToRun(event.object);
    const { old, object: task } = event;
    if (task.desired_state !== old.desired_state || task.draining?.since !== old.draining?.since) return true;
    if (HEALTH_FIELDS.some((key) => task.status[key] !== old.status[key]) || isPortOverdue(task)) return true;
    if (!isSameMessage(task.status.written_anonymous_volumes, old.status.written_anonymous_volumes)) return true;
    if (task.data_node_id !== '' && task.status.state === 'running' && old.status.state !== 'running') return true;
    if (task.canary && task.status.unheard !== old.status.unheard) return true;
    if (task.relocation?.requested_at !== old.relocation?.requested_at) return true;
    if (task.status.state === 'new' && task.networks.length !== old.networks.length) return true;
    const hasNewError = task.status.err !== old.status.err && !isAfter(task.status.state, 'pending');
    if (task.status.state === old.status.state && !hasNewError) return false;
    if (hasTerminated(task) || this.#watchingOwnTasks.has(task.service_id) || isAboutToTakeOver(task, hasNewError))
      return true;
    return this.#hasStartedInUpdate(task) || this.#isAssignmentStale(old, task);
  }
  /**
   * Whether the task's node has changed since the scheduler chose it. The node may now be down, drained or removed, and
   * its change did not enqueue this service, because the task was not on it yet.
   */
  #isAssignmentStale({ version }: Task, { status, node_id }: Task): boolean {
    if (status.state !== 'assigned') return false;
    const node = this.options.store.view.nodes.get(node_id);
    return !node || node.version.index > version.index;
  }
  /** Whether the task has started running during a rolling update, which waits for that. */
  #hasStartedInUpdate(task: Task): boolean {
    const state = this.options.store.view.services.get(task.service_id)?.update_status?.state ?? 'none';
    return task.status.state === 'running' && state !== 'none';
  }
  /** Enqueues the services that wait for the named service, or without a name, for any service. */
  #enqueueWaiting(name?: string): void {
    for (const serviceId of this.#waiters.findWaiting(name)) this.enqueue(serviceId);
  }
  #enqueueService(service: Service): void {
    if (isGlobal(service)) this.#globalServices.add(service.id);
    this.enqueue(service.id);
  }
  #enqueueVolumeUsers(volume: string): void {
    for (const task of this.options.store.view.tasks.byVolume(volume)) {
      if (!isDesiredToRun(task)) continue;
      this.enqueue(task.service_id);
      this.#enqueueWaiting(task.service_name);
    }
  }
  #enqueueTasksAndWaiters(node: Node): void {
    for (const task of this.options.store.view.tasks.byNode(node.id)) {
      if (task.awaited_member) this.enqueue(task.service_id);
      this.#enqueueWaiting(task.service_name);
    }
  }
  #enqueueNode(node: Node): void {
    this.#enqueueWaiting(); // an awaited service may have or need tasks on this node
    for (const serviceId of this.#strandedServices) this.enqueue(serviceId); // the node may be able to run their tasks
    for (const task of this.options.store.view.tasks.byNode(node.id)) this.enqueue(task.service_id);
    for (const serviceId of this.#globalServices) this.enqueue(serviceId);
  }
}

/** Whether the task may be about to replace another: it has got a node or a container, or cannot be scheduled. */
function isAboutToTakeOver({ desired_state, status: { state } }: Task, hasNewError: boolean): boolean {
  return desired_state === 'ready' && (hasNewError || state === 'assigned' || state === 'ready');
}

/** Whether the node's members of quorum groups may have become available, or may now be stopped by force. */
const affectsQuorumMembers = (old: Node, node: Node): boolean =>
  old.status.reason_code !== node.status.reason_code ||
  old.reboot?.state !== node.reboot?.state ||
  old.reboot?.force !== node.reboot?.force;

function affectsPlacement(old: Node, node: Node): boolean {
  const isSame =
    old.status.state === node.status.state &&
    old.status.addr === node.status.addr &&
    old.status.host_reachable === node.status.host_reachable &&
    isSameMessage(old.spec, node.spec) &&
    isSameMessage(old.description, node.description);
  return !isSame;
}

/**
 * An index of which services wait for which other services. Each task event causes a lookup, so lookups must not scan
 * all services.
 */
class ServiceWaitIndex {
  /** The names of the awaited services, by the id of the waiting service. */
  readonly #awaited = new Map<string, readonly string[]>();
  /** The ids of the waiting services, by the name of the awaited service. */
  readonly #byName = new Map<string, Set<string>>();

  set(serviceId: string, names: readonly string[]): void {
    for (const name of this.#awaited.get(serviceId) ?? []) {
      const ids = this.#byName.get(name);
      if (ids?.delete(serviceId) && ids.size === 0) this.#byName.delete(name);
    }
    if (names.length > 0) this.#awaited.set(serviceId, names);
    else this.#awaited.delete(serviceId);
    for (const name of names) this.#byName.getOrInsertComputed(name, () => new Set()).add(serviceId);
  }
  /** Returns the ids of the services that wait for the named service, or without a name, for any service. */
  findWaiting(name?: string): Iterable<string> {
    return name === undefined ? this.#awaited.keys() : (this.#byName.get(name) ?? []);
  }
}
