/**
 * The scheduler's in-memory copy of the nodes and tasks. Placed tasks are counted on their nodes, and pending tasks
 * that need the same placement are grouped, so that they are filtered and ranked only once.
 */
import { must } from '../../../lib/assert.js';
import type { Clock } from '../../../lib/clock.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { hasMounts } from '../../../model/service/local-volumes.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { listRecordNames } from '../../../model/volume/host-folder.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import type { Node, Task } from '../../../proto/types.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import { runsKnownServer } from '../../rules/placement/directory-requirement.js';
import { NodeInfo } from '../../rules/placement/node-info.js';
import { TaskCounter } from '../../rules/placement/task-counter.js';
import { listPodMembers } from '../../rules/tasks/pods.js';
import type { StoreEvent, StoreView } from '../../store/types.js';

/** Whether the task waits for a node, or for the confirmation that it may run on its preassigned node. */
function isPlaceable(task: Task): boolean {
  return task.status.state === 'pending' && isDesiredToRun(task);
}

/**
 * Returns a key that is equal for tasks that are placed alike: they have the same service and spec version, the same
 * volumes, host paths and networks, and the same node if they have one. For a task without a spec version (index 0),
 * the key contains its placement requirements instead. Database servers and the tasks of a pod (services that share a
 * network namespace) get a group for each slot.
 */
function computeGroupKey(task: Task, view: StoreView): string {
  const { networks } = view;
  const resources = [...listNodeIndependentVolumeNames(task), ...task.networks.map(({ network_id }) => network_id)];
  resources.push(...listHostBinds(task).map(({ path }) => path));
  if (task.reused_volumes.length > 0) resources.push('reuses');
  if (task.owner_task) resources.push(task.owner_task.id);
  else if (listPodMembers(task.service_name, view).length > 0 || runsKnownServer(task, view))
    resources.push(String(task.slot));
  const key = `${task.service_id}@${task.spec_version.index} ${task.node_id} ${task.replaces && 'moves'} ${resources.join()}`;
  return task.spec_version.index === 0
    ? `${key} ${new TaskRequirements(task, networks).key} ${formatPreferences(task)}`
    : key;
}

const formatPreferences = ({ spec: { placement } }: Task): string =>
  (placement?.preferences ?? []).map(({ spread }) => spread?.spread_descriptor).join(' ');

const affectsPodMembers = (event: StoreEvent): boolean =>
  event.kind === 'task'
    ? event.object.spec.network_owner !== ''
    : ['service', 'volume', 'cluster'].includes(event.kind);

function affectsHostPaths(event: StoreEvent): boolean {
  if (event.kind !== 'task') return ['service', 'cluster', 'dataset'].includes(event.kind);
  const task = event.object;
  return task.slot !== 0 && task.node_id !== '' && listHostBinds(task).some(({ writes }) => writes);
}

/** Whether the event may let a task start that waits because another database server uses its data directory. */
function mayFreeDirectory(event: StoreEvent): boolean {
  if (event.kind !== 'task') return ['service', 'cluster', 'dataset'].includes(event.kind);
  const task = event.object;
  return task.node_id !== '' && hasMounts(task) && (event.action === 'remove' || !occupiesNode(task));
}

/**
 * A task and its holder: the node on which it occupies resources, or the group in which it waits. A task keeps the same
 * entry object while it is tracked.
 */
interface TaskEntry {
  task: Task;
  holder: NodeInfo | PendingTaskGroup;
}

/**
 * Pending tasks that need the same placement. If `nodeId` is set, they are preassigned to that node, and wait for room
 * there.
 */
export class PendingTaskGroup {
  readonly key: string;
  readonly nodeId: string;
  /** The names of the tasks' local volumes. */
  readonly volumes: readonly string[];
  readonly #entries = new Set<TaskEntry>();
  /** The tasks that were added after the last explanation. They may have left the group since. */
  #unexplained: TaskEntry[] = [];
  /**
   * The last explanation of why the tasks wait. All tasks except the unexplained ones have it in their status, or soon
   * will.
   */
  #lastExplanation = '';

  constructor(key: string, sample: Task) {
    this.key = key;
    this.nodeId = sample.node_id;
    this.volumes = listRecordNames(sample);
  }
  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }
  /** Returns any of the tasks, since they are alike. */
  get sample(): Task {
    return must(this.#entries.values().next().value, `a task of group ${this.key}`).task;
  }
  /** The caller may remove tasks during the iteration. */
  *listTasks(): Generator<Task, void> {
    for (const { task } of this.#entries) yield task;
  }
  add(entry: TaskEntry): void {
    this.#entries.add(entry);
    this.#unexplained.push(entry);
  }
  remove(entry: TaskEntry): void {
    this.#entries.delete(entry);
  }
  /** Records `err` as the group's explanation, and returns the tasks whose status does not have it yet, each once. */
  takeTasksToExplain(err: string): Task[] {
    const entries = new Set(err === this.#lastExplanation ? this.#unexplained : this.#entries);
    this.#lastExplanation = err;
    this.#unexplained = [];
    return [...entries].flatMap((entry) => (this.#entries.has(entry) ? entry.task : []));
  }
  /** Forgets the group's explanation, because each task gets its own. */
  resetExplanation(): void {
    this.#lastExplanation = '';
    this.#unexplained = [];
  }
}

/**
 * The scheduler's copy of the cluster's state, and what is due for the next scheduling pass: groups with new tasks, and
 * nodes that may take pending tasks after a change. Events keep it up to date. The cost of an event does not depend on
 * the number of tasks, unless it removes a node.
 */
export class ClusterState {
  readonly nodes = new Map<string, NodeInfo>();
  readonly taskCounter = new TaskCounter<NodeInfo>();
  /** The groups for the next pass: those with a choice of nodes (`due`), and those for one node (`duePreassigned`). */
  readonly due = new Set<PendingTaskGroup>();
  readonly duePreassigned = new Set<PendingTaskGroup>();
  /** The ids of nodes on which tasks have terminated or become inactive. */
  readonly freedNodes = new Set<string>();
  /**
   * The ids of nodes on which a pass has reserved room for tasks that wait for the end of a "hold": a pause of their
   * volume's tasks for a move, backup or restore.
   */
  readonly nodesWithHeldRoom = new Set<string>();
  /**
   * Groups whose tasks own pods (shared network namespaces). The services, tasks and volumes of the pods' members
   * decide where they fit.
   */
  readonly podOwnerGroups = new Set<PendingTaskGroup>();
  /** Groups with bind mounts. The services and tasks that share their host paths decide where they fit. */
  readonly groupsWithBinds = new Set<PendingTaskGroup>();
  /** Groups with mounts. A change of any service or task that shares a directory with them may end their wait. */
  readonly groupsWithMounts = new Set<PendingTaskGroup>();
  /**
   * Whether tasks wait while their host paths are being checked on the nodes. False in the dry run of a deploy, which
   * uses what is already known.
   */
  waitsForPathChecks = true;
  /** Whether a node was added, removed or changed. Pending tasks may fit now, or wait for another reason. */
  nodesChanged = false;
  readonly networks: StoreView['networks'];
  /** For the volume records, which this state does not copy. */
  readonly view: StoreView;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #groups = new Map<string, PendingTaskGroup>();
  /** The groups with local volumes, by volume name. */
  readonly #byVolume = new Map<string, Set<PendingTaskGroup>>();
  /**
   * Keyed by task id. There is only one map of this size, because a second one would be expensive with 100,000 tasks.
   */
  readonly #entries = new Map<string, TaskEntry>();
  /** Pending tasks that start after their predecessor has stopped (`Task.follows`). */
  readonly #successors = new Set<TaskEntry>();
  /** Pending tasks of replicated services that may start beside an old task of their slot. */
  readonly #overlapping = new Set<TaskEntry>();

  /** Copies the store as it is when the generator starts. The caller must apply the events since then. */
  static *load(view: StoreView, clock: Pick<Clock, 'now'>): PausableWork<ClusterState> {
    const state = new ClusterState(view, clock);
    const tasks = [...view.tasks.values()];
    yield* forEachInSteps(view.nodes.values(), (node) =>
      state.nodes.set(node.id, new NodeInfo(node, state.taskCounter)),
    );
    yield* forEachInSteps(tasks, (task) => state.#track(task));
    return state;
  }
  private constructor(view: StoreView, clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
    this.networks = view.networks;
    this.view = view;
  }
  get hasWork(): boolean {
    return (
      this.due.size + this.duePreassigned.size > 0 ||
      (this.#groups.size > 0 && (this.nodesChanged || this.freedNodes.size > 0))
    );
  }
  /** Returns the tasks that occupy resources on the node. Iterates over all tasks. */
  *listTasksOnNode(node: NodeInfo): Generator<Task, void> {
    for (const { task, holder } of this.#entries.values()) if (holder === node) yield task;
  }
  /** Returns the pending tasks that start after another task of their slot has terminated. */
  *listSuccessors(): Generator<Task, void> {
    for (const { task } of this.#successors) yield task;
  }
  /** Returns the placed tasks that will stop once a pending task of their slot runs, as in a start-first update. */
  *listOutgoing(): Generator<{ task: Task; node: NodeInfo }, void> {
    for (const { task } of this.#overlapping) {
      for (const { id } of this.view.tasks.bySlot(task.service_id, task.slot)) {
        const old = this.findPlaced(id);
        if (old && isDesiredToRun(old.task)) yield old;
      }
    }
  }
  /**
   * Yields old tasks that are still desired to run, although their successor already has a node. Only looks at services
   * whose update has created a task of its next batch early (`prepared_ahead`), and where that task is still pending.
   * The old tasks will have stopped before it starts.
   */
  *superseded(): Generator<{ task: Task; node: NodeInfo }, void> {
    const waiting = [...this.#successors, ...this.#overlapping].filter(({ task }) => task.prepared_ahead);
    for (const serviceId of new Set(waiting.map(({ task }) => task.service_id))) {
      const placed = [...this.view.tasks.byService(serviceId)].flatMap(({ id }) => this.findPlaced(id) ?? []);
      const wanted = placed.filter(({ task }) => task.slot !== 0 && isDesiredToRun(task));
      for (const slot of Map.groupBy(wanted, ({ task }) => task.slot).values()) yield* slot.slice(0, -1);
    }
  }
  /** Returns the task and its node, if the task occupies resources there. */
  findPlaced(taskId: string): { task: Task; node: NodeInfo } | undefined {
    const entry = this.#entries.get(taskId);
    return entry?.holder instanceof NodeInfo ? { task: entry.task, node: entry.holder } : undefined;
  }
  listGroups(): Iterable<PendingTaskGroup> {
    return this.#groups.values();
  }
  /** Returns the groups that mount a volume which is paused for a move, backup or restore (a hold). */
  listGroupsWithHolds(): Set<PendingTaskGroup> {
    const hasHold = (name: string): boolean => [...this.view.volumes.byName(name)].some(({ hold }) => hold);
    return new Set([...this.#byVolume].flatMap(([name, groups]) => (hasHold(name) ? [...groups] : [])));
  }
  /** Adds the group to the next pass, even if no node changes. */
  setDue(group: PendingTaskGroup): void {
    (group.nodeId === '' ? this.due : this.duePreassigned).add(group);
  }
  /** `view` is the stored state after the event, or a later one. */
  apply(event: StoreEvent, view: StoreView): void {
    if (this.podOwnerGroups.size > 0 && affectsPodMembers(event))
      for (const group of this.podOwnerGroups) this.setDue(group);
    if (this.groupsWithBinds.size > 0 && affectsHostPaths(event))
      for (const group of this.groupsWithBinds) this.setDue(group);
    if (this.groupsWithMounts.size > 0 && mayFreeDirectory(event))
      for (const group of this.groupsWithMounts) this.setDue(group);
    if (event.kind === 'node') {
      if (event.action === 'remove') this.#removeNode(event.object.id);
      else this.#putNode(event.object, view);
    } else if (event.kind === 'task') {
      if (this.#byVolume.size > 0) this.#markVolumeGroupsDue(listNodeIndependentVolumeNames(event.object));
      if (event.action === 'remove') return this.#untrack(event.object.id);
      if (event.action === 'update') this.#recordFailure(event.old, event.object);
      this.#track(event.object);
    } else if (event.kind === 'volume') {
      this.#markVolumeGroupsDue([event.object.name]);
      if (!event.object.hold) this.#releaseHeldRoom();
    }
    // A service's mode decides whether its tasks follow their volumes' data, and the cluster has the default for what
    // happens when a volume's node is lost.
    else if (event.kind === 'service' || event.kind === 'cluster') this.#markVolumeGroupsDue(this.#byVolume.keys());
  }
  /** Counts the task as placed before the assignment is committed. */
  reserve(task: Task): void {
    this.#track(task);
  }
  /**
   * Replaces the tracked task by `stored`, for example after a write was abandoned. The task is due again if it is
   * pending.
   */
  resetTask(taskId: string, stored: Task | undefined): void {
    this.#untrack(taskId);
    if (stored) this.#track(stored);
  }
  #markVolumeGroupsDue(names: Iterable<string>): void {
    for (const name of names) for (const group of this.#byVolume.get(name) ?? []) this.setDue(group);
  }
  /**
   * Frees the resources that were reserved for tasks whose volume is paused. The next pass reserves again what is still
   * needed.
   */
  #releaseHeldRoom(): void {
    for (const id of this.nodesWithHeldRoom) this.freedNodes.add(id);
    this.nodesWithHeldRoom.clear();
  }
  #putNode(node: Node, view: StoreView): void {
    const info = this.nodes.get(node.id);
    this.nodesChanged = true;
    if (info) {
      info.node = node;
      return;
    }
    this.nodes.set(node.id, new NodeInfo(node, this.taskCounter));
    for (const task of view.tasks.byNode(node.id)) this.#track(task);
  }
  #removeNode(nodeId: string): void {
    const info = this.nodes.get(nodeId);
    if (info) for (const task of [...this.listTasksOnNode(info)]) this.#untrack(task.id);
    this.nodes.delete(nodeId);
    this.nodesChanged = true;
  }
  #recordFailure(old: Task, task: Task): void {
    const isFailure = (state: Task['status']['state']): boolean => state === 'failed' || state === 'rejected';
    if (!isFailure(task.status.state) || isFailure(old.status.state)) return;
    if (task.slot === 0) return; // tasks of global services cannot be placed elsewhere
    const info = this.nodes.get(task.node_id);
    if (info) this.taskCounter.recordFailure(task, info, this.#clock.now());
  }
  #track(task: Task): void {
    const holder = this.#resolveHolder(task);
    const entry = this.#entries.get(task.id);
    if (entry && entry.holder === holder) return this.#replace(entry, task);
    if (entry) this.#removeFromHolder(entry);
    if (!holder) {
      this.#entries.delete(task.id);
      return;
    }
    const tracked = Object.assign(entry ?? { task, holder }, { task, holder });
    if (!entry) this.#entries.set(task.id, tracked);
    if (holder instanceof NodeInfo) return holder.add(task);
    if (task.follows !== '') this.#successors.add(tracked);
    else if (task.slot !== 0 && (task.desired_state === 'ready' || task.prepared_ahead)) this.#overlapping.add(tracked);
    holder.add(tracked);
    this.setDue(holder);
  }
  /**
   * Updates a task that keeps its holder. In a group, nothing that affects placement has changed, except that the task
   * may now follow another one.
   */
  #replace(entry: TaskEntry, task: Task): void {
    const { task: old, holder } = entry;
    entry.task = task;
    if (holder instanceof NodeInfo) {
      if (holder.replace(old, task)) this.freedNodes.add(holder.id);
    } else if (old.follows !== task.follows) {
      this.#successors.add(entry);
      this.setDue(holder);
    }
  }
  #resolveHolder(task: Task): NodeInfo | PendingTaskGroup | undefined {
    if (occupiesNode(task)) return this.nodes.get(task.node_id);
    if (!isPlaceable(task)) return undefined;
    const key = computeGroupKey(task, this.view);
    let group = this.#groups.get(key);
    if (!group) {
      group = new PendingTaskGroup(key, task);
      this.#groups.set(key, group);
      if (task.slot !== 0 && listHostBinds(task).length > 0) this.groupsWithBinds.add(group);
      if (hasMounts(task)) this.groupsWithMounts.add(group);
      for (const name of group.volumes)
        this.#byVolume.set(name, (this.#byVolume.get(name) ?? new Set<PendingTaskGroup>()).add(group));
    }
    return group;
  }
  #untrack(taskId: string): void {
    const entry = this.#entries.get(taskId);
    if (!entry) return;
    this.#entries.delete(taskId);
    this.#removeFromHolder(entry);
  }
  #removeFromHolder(entry: TaskEntry): void {
    const { holder, task } = entry;
    if (holder instanceof NodeInfo) {
      holder.remove(task);
      this.freedNodes.add(holder.id);
      return;
    }
    holder.remove(entry);
    this.#successors.delete(entry);
    this.#overlapping.delete(entry);
    if (holder.volumes.length > 0) this.#releaseHeldRoom();
    if (!holder.isEmpty) return;
    this.#groups.delete(holder.key);
    for (const name of holder.volumes) {
      const groups = this.#byVolume.get(name);
      if (groups?.delete(holder) && groups.size === 0) this.#byVolume.delete(name);
    }
    this.podOwnerGroups.delete(holder);
    this.groupsWithBinds.delete(holder);
    this.groupsWithMounts.delete(holder);
    this.due.delete(holder);
    this.duePreassigned.delete(holder);
  }
}
