import { SimClock, formatRfc3339, type Millis } from '../../lib/clock.js';
import { generateId } from '../../lib/id.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { NO_ERROR } from '../../model/reasons.js';
import { isAfter, isTerminal, isDesiredToRun } from '../../model/task/state.js';
import type { ClusterSpecInput } from '../../proto/gen/swarm/v1/ClusterSpec.js';
import type { NodeInput } from '../../proto/gen/swarm/v1/Node.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeCluster, makeNetwork, makeNode, makeService, makeServiceSpec } from '../../proto/objects.js';
import type { Service, Task, TaskState } from '../../proto/types.js';
import { computeUpdate, computeRollback } from '../rules/specs/service-changes.js';
import { buildRevisionedWrites, type ChangeOrigin } from '../rules/specs/service-history.js';
import type { CanaryRequestStats } from '../rules/tasks/plan.js';
import { isOnLostNode } from '../rules/tasks/task.js';
import { reconcileServiceById } from '../services/orchestrator/reconcile.js';
import { setStopped } from '../services/requests/stop-start.js';
import type { MemoryStore } from '../store/memory-store.js';
import { fitTransaction } from '../store/transaction.js';
import type { StoreChange } from '../store/types.js';
import { allocateAll } from './allocator.js';
import { localStore } from './store.js';

/** The states that a healthy task goes through on its node. */
const WAY_UP: Partial<Record<TaskState, TaskState>> = {
  pending: 'assigned',
  assigned: 'preparing',
  preparing: 'ready',
  starting: 'running',
};

/**
 * For tests: a store, virtual time and the allocator. It also simulates the scheduler and all agents, and moves tasks
 * on by one state at a time.
 */
export class World {
  readonly clock = new SimClock();
  readonly random: SeededRandom;
  readonly store: MemoryStore = localStore(this.clock);
  /** Tasks that fail instead of starting. */
  fails: (task: Task) => boolean = () => false;
  /** Tasks that cannot be prepared, because their image is not available. */
  rejects: (task: Task) => boolean = () => false;
  /** Whether a job's task that runs has done its work by this time. */
  completes: (task: Task) => boolean = () => true;
  /** Whether a task that must stop has stopped by this time. */
  stops: (task: Task) => boolean = () => true;
  /** Whether the task gets to its next state by this time. */
  moves: (task: Task) => boolean = () => true;
  /** Whether the node has room for the task. */
  fitsNode: (task: Task, nodeId: string) => boolean = () => true;
  requestStats: CanaryRequestStats | undefined;
  /** Called after each commit of a decision. */
  afterDecision: () => void = () => undefined;

  constructor(seed = 1) {
    this.random = new SeededRandom(seed);
  }
  async write(...changes: StoreChange[]): Promise<void> {
    await this.store.update(() => changes);
  }
  async createCluster(spec: ClusterSpecInput = {}): Promise<void> {
    const object = makeCluster({ id: 'cluster', feature_level: FEATURE_LEVEL, spec });
    await this.write({ action: 'create', kind: 'cluster', object });
  }
  /** Sets how many tasks the reaper leaves to each slot. Call it after `createCluster`. */
  async keepTasks(task_history_retention_limit: number): Promise<void> {
    const cluster = this.store.view.cluster()!;
    const object = { ...cluster, spec: { ...cluster.spec, task_history_retention_limit } };
    await this.write({ action: 'update', kind: 'cluster', object });
  }
  async addNode(id: string, input: NodeInput = {}): Promise<void> {
    await this.write({
      action: 'create',
      kind: 'node',
      object: makeNode({ status: { state: 'ready' }, ...input, id }),
    });
  }
  async setNode(id: string, input: NodeInput): Promise<void> {
    const node = this.store.view.nodes.get(id)!;
    await this.write({ action: 'update', kind: 'node', object: makeNode({ ...node, ...input }) });
  }
  /** A network whose subnet has this prefix length, which limits the number of its tasks. */
  async addNetwork(id: string, prefix = 24): Promise<void> {
    const subnet = `172.20.${this.store.view.networks.size}.0/${prefix}`;
    const object = makeNetwork({ id, spec: { name: id, ingress: id === 'ingress', ipam: { configs: [{ subnet }] } } });
    await this.write({ action: 'create', kind: 'network', object });
  }
  async addService(id: string, spec: ServiceSpecInput): Promise<void> {
    const service = makeService({ id, spec: { name: id, ...spec } });
    await this.write(
      ...buildRevisionedWrites(this.#moment, undefined, service, { accept: ['EMPTY_DATA'], cause: 'created' }),
    );
  }
  /** Changes the service as manager/control does. */
  async setService(id: string, spec: ServiceSpecInput): Promise<void> {
    const old = this.service(id);
    await this.#change(old, computeUpdate(this.#moment, old, makeServiceSpec({ ...old.spec, ...spec })), 'updated');
  }
  async rollBack(id: string): Promise<void> {
    const old = this.service(id);
    await this.#change(old, computeRollback(this.#moment, old), 'rolled_back');
  }
  async setStopped(stopped: boolean, ...refs: string[]): Promise<void> {
    await setStopped(this, { refs, stopped });
  }
  async #change(old: Service, change: Partial<Service> | undefined, cause: ChangeOrigin['cause']): Promise<void> {
    if (change)
      await this.write(
        ...buildRevisionedWrites(this.#moment, old, { ...old, ...change }, { accept: ['EMPTY_DATA'], cause }),
      );
  }
  get #moment() {
    return { view: this.store.view, now: this.clock.now() };
  }
  async removeService(id: string): Promise<void> {
    await this.write({ action: 'remove', kind: 'service', object: this.service(id) });
  }
  async report(task: Task, state: TaskState): Promise<void> {
    await this.write({ action: 'update', kind: 'task', object: this.#inState(task, state) });
  }
  service(id: string): Service {
    return this.store.view.services.get(id)!;
  }
  tasks(serviceId: string): Task[] {
    return [...this.store.view.tasks.byService(serviceId)];
  }
  wanted(serviceId: string): Task[] {
    return this.tasks(serviceId).filter(isDesiredToRun);
  }

  /**
   * Makes one decision about each service, and commits it. Returns whether it changed anything, and when to decide
   * again.
   */
  async decide(): Promise<{ changed: boolean; wakeAt: Millis | undefined }> {
    const { view } = this.store;
    const ids = new Set([...view.services.values()].map((service) => service.id));
    for (const task of view.tasks.values()) ids.add(task.service_id);
    let changed = false;
    const wakes: Millis[] = [];
    if (await allocateAll(this.store, this.clock.now())) changed = true;
    for (const id of ids) {
      const context = {
        view,
        now: this.clock.now(),
        newId: () => generateId(this.random),
        requestStats: this.requestStats,
      };
      const plan = reconcileServiceById(context, id);
      if (plan.wakeAt !== undefined) wakes.push(plan.wakeAt);
      if (plan.changes.length === 0) continue;
      changed = true;
      await this.store.update(() => fitTransaction(plan.changes));
      this.afterDecision();
      await allocateAll(this.store, this.clock.now());
    }
    return { changed, wakeAt: wakes.length > 0 ? Math.min(...wakes) : undefined };
  }
  /** Moves every task on by one state, or each with the given chance. Returns whether any task moved. */
  async work(chance = 1, only: (task: Task) => boolean = () => true): Promise<boolean> {
    const changes = [...this.store.view.tasks.values()]
      .filter((task) => only(task) && this.moves(task) && this.random.int(1000) < chance * 1000)
      .flatMap((task) => this.#moved(task) ?? [])
      .map((object): StoreChange => ({ action: 'update', kind: 'task', object }));
    for (let rest = changes; rest.length > 0;) {
      const some = fitTransaction(rest);
      await this.write(...some);
      rest = rest.slice(some.length);
    }
    return changes.length > 0;
  }
  /**
   * Decides and works until nothing changes any more, and advances the time whenever a decision waits for it. Throws if
   * that never happens.
   */
  async settle(rounds = 500): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      const { changed, wakeAt } = await this.decide();
      if ((await this.work()) || changed) continue;
      if (wakeAt === undefined) return;
      await this.clock.advance(Math.max(0, wakeAt - this.clock.now()));
    }
    throw new Error(`still not quiet after ${rounds} rounds`);
  }

  #moved(task: Task): Task | undefined {
    const { view } = this.store;
    const { state } = task.status;
    if (isTerminal(state) || isOnLostNode(task, view)) return undefined;
    const nodes = [...view.nodes.values()].filter(
      (n) => n.status.state === 'ready' && n.spec.availability === 'active',
    );
    if (!isDesiredToRun(task))
      return isAfter(state, 'pending') && this.stops(task) ? this.#inState(task, 'shutdown') : undefined;
    if (state === 'pending' && task.node_id === '') {
      const fitting = nodes.filter((node) => this.fitsNode(task, node.id));
      const node = fitting[this.random.int(Math.max(1, fitting.length))];
      return node ? this.#inState({ ...task, node_id: node.id }, 'assigned') : refused(task);
    }
    const isOpen = task.move_failure !== '' || nodes.some(({ id }) => id === task.node_id);
    if (state === 'pending' && !(isOpen && this.fitsNode(task, task.node_id))) return refused(task);
    if (state === 'ready') return task.desired_state === 'running' ? this.#inState(task, 'starting') : undefined;
    const next = WAY_UP[state];
    if (next === 'ready' && this.rejects(task)) return this.#inState(task, 'rejected');
    if (next === 'running' && this.fails(task)) return this.#inState(task, 'failed');
    if (state === 'running' && task.job_iteration && this.completes(task)) return this.#inState(task, 'complete');
    return next && this.#inState(task, next);
  }
  #inState(task: Task, state: TaskState): Task {
    const error = isDesiredToRun(task) ? NO_ERROR : {}; // as the status writer does
    return { ...task, status: { ...task.status, state, ...error, timestamp: formatRfc3339(this.clock.now()) } };
  }
}

/** Refuses a task that fits nowhere, as the scheduler does. Returns undefined if it was refused before. */
function refused(task: Task): Task | undefined {
  const err = 'no suitable node';
  return task.status.err === err ? undefined : { ...task, status: { ...task.status, err } };
}
