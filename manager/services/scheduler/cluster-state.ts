import { must } from '../../../lib/assert.js';
import type { Clock } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { eachInSteps, type Steps } from '../../../lib/slices.js';
import { bindsOf } from '../../../model/host-paths/binds.js';
import { isWanted, occupies } from '../../../model/task/state.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import type { Node, Task } from '../../../proto/types.js';
import { Demands } from '../../rules/placement/demands.js';
import { runsKnownServer } from '../../rules/placement/directory-terms.js';
import { NodeInfo } from '../../rules/placement/node-info.js';
import { Tally } from '../../rules/placement/tally.js';
import { membersOf } from '../../rules/tasks/pods.js';
import type { StoreEvent, StoreView } from '../../store/types.js';

/** Whether the task waits for a node, or for the confirmation that it may run on its node. */
function isPlaceable(task: Task): boolean {
  return task.status.state === 'pending' && isWanted(task);
}

/**
 * Returns a key for tasks that are placed alike: they belong to the same service and version, have the same volumes,
 * paths and networks, and the same node if they have one. If there is no version, the key contains their demands. The tasks
 * of a pod differ by slot, and so do database servers.
 */
function groupKey(task: Task, view: StoreView): string {
  const { networks } = view;
  const has = [...volumeNamesOf(task), ...task.networks.map(({ network_id }) => network_id)];
  has.push(...bindsOf(task).map(({ path }) => path));
  if (task.owner_task) has.push(task.owner_task.id);
  else if (membersOf(task.service_name, view).length > 0 || runsKnownServer(task, view)) has.push(String(task.slot));
  const key = `${task.service_id}@${task.spec_version.index} ${task.node_id} ${task.replaces && 'moves'} ${has.join()}`;
  return task.spec_version.index === 0 ? `${key} ${new Demands(task, networks).key} ${preferencesOf(task)}` : key;
}

const preferencesOf = ({ spec: { placement } }: Task): string =>
  (placement?.preferences ?? []).map(({ spread }) => spread?.spread_descriptor).join(' ');

const concernsMembers = (event: StoreEvent): boolean =>
  event.kind === 'task'
    ? event.object.spec.network_owner !== ''
    : ['service', 'volume', 'cluster'].includes(event.kind);

function concernsPaths(event: StoreEvent): boolean {
  if (event.kind !== 'task') return event.kind === 'service' || event.kind === 'cluster';
  const task = event.object;
  return task.slot !== 0 && task.node_id !== '' && bindsOf(task).some(({ writes }) => writes);
}

function mayFreeDirectory(event: StoreEvent): boolean {
  if (event.kind !== 'task') return event.kind === 'service' || event.kind === 'cluster';
  const task = event.object;
  return (
    task.node_id !== '' && task.spec.container_spec.mounts.length > 0 && (event.action === 'remove' || !occupies(task))
  );
}

/**
 * A task and its holder: a node while it takes up room there, or a group while it waits. Each known task keeps the same
 * object.
 */
interface Entry {
  task: Task;
  holder: NodeInfo | Group;
}

/** Unplaced tasks that are alike. With a `nodeId`, they are for that node only and wait for room there. */
export class Group {
  readonly key: string;
  readonly nodeId: string;
  /** The names of their local volumes. */
  readonly volumes: readonly string[];
  readonly #entries = new Set<Entry>();
  /** Tasks that were added after the last explanation. They may have left the group since. */
  #untold: Entry[] = [];
  /**
   * The last explanation of why the tasks wait. All tasks except the untold ones have it in their status, or soon will.
   */
  #told = '';

  constructor(key: string, sample: Task) {
    this.key = key;
    this.nodeId = sample.node_id;
    this.volumes = volumeNamesOf(sample);
  }
  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }
  /** Returns any of the tasks, since they are alike. */
  get sample(): Task {
    return must(this.#entries.values().next().value, `a task of group ${this.key}`).task;
  }
  /** The caller may remove tasks during the iteration. */
  *tasks(): Generator<Task, void> {
    for (const { task } of this.#entries) yield task;
  }
  add(entry: Entry): void {
    this.#entries.add(entry);
    this.#untold.push(entry);
  }
  remove(entry: Entry): void {
    this.#entries.delete(entry);
  }
  /** Returns the tasks whose status must get `err`, each of them once. */
  tell(err: string): Task[] {
    const all = new Set(err === this.#told ? this.#untold : this.#entries);
    this.#told = err;
    this.#untold = [];
    return [...all].flatMap((entry) => (this.#entries.has(entry) ? entry.task : []));
  }
  /** Notes that the tasks get explanations of their own. */
  forgetTold(): void {
    this.#told = '';
    this.#untold = [];
  }
}

/**
 * The scheduler's copy of the cluster's state, and what is due: groups with new tasks, and nodes that may take waiting
 * tasks after a change. Events keep it up to date. The cost of an event does not depend on the number of tasks, unless
 * it removes a node.
 */
export class ClusterState {
  readonly nodes = new Map<string, NodeInfo>();
  readonly tally = new Tally<NodeInfo>();
  /** Groups for the next pass: with a choice of nodes (`due`), or for one node (`dueBound`). */
  readonly due = new Set<Group>();
  readonly dueBound = new Set<Group>();
  /** Nodes on which tasks have ended or become inactive. */
  readonly freed = new Set<string>();
  /** Nodes on which a pass has kept room for tasks that wait for a hold. */
  readonly keptNodes = new Set<string>();
  /** Waiting groups whose tasks own pods. The services, tasks and volumes of their members decide where they fit. */
  readonly owners = new Set<Group>();
  /** Waiting groups with bind mounts. The services and tasks that share their paths decide where they fit. */
  readonly withPaths = new Set<Group>();
  /** Waiting groups with mounts. Any service or task that shares a directory with them may end their wait. */
  readonly withMounts = new Set<Group>();
  /** Whether tasks wait while nodes are asked about their paths. A preview goes by what is known. */
  awaitsAnswers = true;
  /** A node was added, removed or changed. Waiting tasks may fit now, or wait for another reason. */
  nodesChanged = false;
  readonly networks: StoreView['networks'];
  /** For the records of volumes, which the state does not copy. */
  readonly view: StoreView;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #groups = new Map<string, Group>();
  /** The groups with local volumes, by the names of these. */
  readonly #byVolume = new Map<string, Set<Group>>();
  /** By task id. There is only one map of this size, because a second one would be expensive with 100,000 tasks. */
  readonly #entries = new Map<string, Entry>();
  /** Waiting tasks that follow another one. */
  readonly #successors = new Set<Entry>();
  /** Waiting tasks of replicated services that may start beside an old task of their slot. */
  readonly #overlapping = new Set<Entry>();

  /** Copies the store as it is at the first step. The caller applies the events since then. */
  static *of(view: StoreView, clock: Pick<Clock, 'now'>): Steps<ClusterState> {
    const state = new ClusterState(view, clock);
    const tasks = [...view.tasks.values()];
    yield* eachInSteps(view.nodes.values(), (node) => state.nodes.set(node.id, new NodeInfo(node, state.tally)));
    yield* eachInSteps(tasks, (task) => state.#hold(task));
    return state;
  }
  private constructor(view: StoreView, clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
    this.networks = view.networks;
    this.view = view;
  }
  get hasWork(): boolean {
    return (
      this.due.size + this.dueBound.size > 0 || (this.#groups.size > 0 && (this.nodesChanged || this.freed.size > 0))
    );
  }
  /** Returns the tasks that take up room on the node. Iterates over all tasks. */
  *tasksOn(node: NodeInfo): Generator<Task, void> {
    for (const { task, holder } of this.#entries.values()) if (holder === node) yield task;
  }
  /** Returns the waiting tasks that start after another one of their slot has ended. */
  *successors(): Generator<Task, void> {
    for (const { task } of this.#successors) yield task;
  }
  /** Returns the wanted tasks that stop when a waiting task of their slot runs, as in a start-first update. */
  *outgoing(): Generator<{ task: Task; node: NodeInfo }, void> {
    for (const { task } of this.#overlapping) {
      for (const { id } of this.view.tasks.bySlot(task.service_id, task.slot)) {
        const old = this.placed(id);
        if (old && isWanted(old.task)) yield old;
      }
    }
  }
  /**
   * For the services of which a waiting task is prepared ahead, returns the wanted tasks whose successors have a node.
   * These stop before that task starts.
   */
  *superseded(): Generator<{ task: Task; node: NodeInfo }, void> {
    const waiting = [...this.#successors, ...this.#overlapping].filter(({ task }) => task.prepared_ahead);
    for (const serviceId of new Set(waiting.map(({ task }) => task.service_id))) {
      const placed = [...this.view.tasks.byService(serviceId)].flatMap(({ id }) => this.placed(id) ?? []);
      const wanted = placed.filter(({ task }) => task.slot !== 0 && isWanted(task));
      for (const slot of groupBy(wanted, ({ task }) => task.slot).values()) yield* slot.slice(0, -1);
    }
  }
  /** Returns the task and its node while it takes up room there. */
  placed(taskId: string): { task: Task; node: NodeInfo } | undefined {
    const entry = this.#entries.get(taskId);
    return entry?.holder instanceof NodeInfo ? { task: entry.task, node: entry.holder } : undefined;
  }
  groups(): Iterable<Group> {
    return this.#groups.values();
  }
  /** Returns the groups that mount a name of which some record has a hold. */
  groupsWithHolds(): Set<Group> {
    const hasHold = (name: string): boolean => [...this.view.volumes.byName(name)].some(({ hold }) => hold);
    return new Set([...this.#byVolume].flatMap(([name, groups]) => (hasHold(name) ? [...groups] : [])));
  }
  /** Adds the group to the next pass, even if no node changes. */
  setDue(group: Group): void {
    (group.nodeId === '' ? this.due : this.dueBound).add(group);
  }
  /** `view` is the stored state after the event, or a later one. */
  apply(event: StoreEvent, view: StoreView): void {
    if (this.owners.size > 0 && concernsMembers(event)) for (const group of this.owners) this.setDue(group);
    if (this.withPaths.size > 0 && concernsPaths(event)) for (const group of this.withPaths) this.setDue(group);
    if (this.withMounts.size > 0 && mayFreeDirectory(event)) for (const group of this.withMounts) this.setDue(group);
    if (event.kind === 'node') {
      if (event.action === 'remove') this.#removeNode(event.object.id);
      else this.#putNode(event.object, view);
    } else if (event.kind === 'task') {
      if (this.#byVolume.size > 0) this.#noteVolumes(volumeNamesOf(event.object));
      if (event.action === 'remove') return this.#release(event.object.id);
      if (event.action === 'update') this.#noteFailure(event.old, event.object);
      this.#hold(event.object);
    } else if (event.kind === 'volume') {
      this.#noteVolumes([event.object.name]);
      if (!event.object.hold) this.#freeKeptRoom();
    }
    // A service's mode tells whether its tasks go to a true copy, and the cluster has the default of `on_loss`.
    else if (event.kind === 'service' || event.kind === 'cluster') this.#noteVolumes(this.#byVolume.keys());
  }
  /** Counts the task as placed before this is written. */
  reserve(task: Task): void {
    this.#hold(task);
  }
  /** Returns to the stored task after a write about it was given up. The task is due again if it still waits. */
  restore(taskId: string, stored: Task | undefined): void {
    this.#release(taskId);
    if (stored) this.#hold(stored);
  }
  #noteVolumes(names: Iterable<string>): void {
    for (const name of names) for (const group of this.#byVolume.get(name) ?? []) this.setDue(group);
  }
  /** The next pass keeps again what is still needed. */
  #freeKeptRoom(): void {
    for (const id of this.keptNodes) this.freed.add(id);
    this.keptNodes.clear();
  }
  #putNode(node: Node, view: StoreView): void {
    const info = this.nodes.get(node.id);
    this.nodesChanged = true;
    if (info) {
      info.node = node;
      return;
    }
    this.nodes.set(node.id, new NodeInfo(node, this.tally));
    for (const task of view.tasks.byNode(node.id)) this.#hold(task);
  }
  #removeNode(nodeId: string): void {
    const info = this.nodes.get(nodeId);
    if (info) for (const task of [...this.tasksOn(info)]) this.#release(task.id);
    this.nodes.delete(nodeId);
    this.nodesChanged = true;
  }
  #noteFailure(old: Task, task: Task): void {
    const failed = (state: Task['status']['state']): boolean => state === 'failed' || state === 'rejected';
    if (!failed(task.status.state) || failed(old.status.state)) return;
    if (task.slot === 0) return; // tasks of global services cannot be placed elsewhere
    const info = this.nodes.get(task.node_id);
    if (info) this.tally.failed(task, info, this.#clock.now());
  }
  #hold(task: Task): void {
    const holder = this.#holderOf(task);
    const entry = this.#entries.get(task.id);
    if (entry && entry.holder === holder) return this.#replace(entry, task);
    if (entry) this.#leave(entry);
    if (!holder) {
      this.#entries.delete(task.id);
      return;
    }
    const here = Object.assign(entry ?? { task, holder }, { task, holder });
    if (!entry) this.#entries.set(task.id, here);
    if (holder instanceof NodeInfo) return holder.add(task);
    if (task.follows !== '') this.#successors.add(here);
    else if (task.slot !== 0 && task.desired_state === 'ready') this.#overlapping.add(here);
    holder.add(here);
    this.setDue(holder);
  }
  /** In a group, nothing that affects placement has changed, except that the task may now follow another one. */
  #replace(entry: Entry, task: Task): void {
    const { task: old, holder } = entry;
    entry.task = task;
    if (holder instanceof NodeInfo) {
      if (holder.replace(old, task)) this.freed.add(holder.id);
    } else if (old.follows !== task.follows) {
      this.#successors.add(entry);
      this.setDue(holder);
    }
  }
  #holderOf(task: Task): NodeInfo | Group | undefined {
    if (occupies(task)) return this.nodes.get(task.node_id);
    if (!isPlaceable(task)) return undefined;
    const key = groupKey(task, this.view);
    let group = this.#groups.get(key);
    if (!group) {
      group = new Group(key, task);
      this.#groups.set(key, group);
      if (task.slot !== 0 && bindsOf(task).length > 0) this.withPaths.add(group);
      if (task.spec.container_spec.mounts.length > 0) this.withMounts.add(group);
      for (const name of group.volumes)
        this.#byVolume.set(name, (this.#byVolume.get(name) ?? new Set<Group>()).add(group));
    }
    return group;
  }
  #release(taskId: string): void {
    const entry = this.#entries.get(taskId);
    if (!entry) return;
    this.#entries.delete(taskId);
    this.#leave(entry);
  }
  #leave(entry: Entry): void {
    const { holder, task } = entry;
    if (holder instanceof NodeInfo) {
      holder.remove(task);
      this.freed.add(holder.id);
      return;
    }
    holder.remove(entry);
    this.#successors.delete(entry);
    this.#overlapping.delete(entry);
    if (holder.volumes.length > 0) this.#freeKeptRoom();
    if (!holder.isEmpty) return;
    this.#groups.delete(holder.key);
    for (const name of holder.volumes) {
      const groups = this.#byVolume.get(name);
      if (groups?.delete(holder) && groups.size === 0) this.#byVolume.delete(name);
    }
    this.owners.delete(holder);
    this.withPaths.delete(holder);
    this.withMounts.delete(holder);
    this.due.delete(holder);
    this.dueBound.delete(holder);
  }
}
