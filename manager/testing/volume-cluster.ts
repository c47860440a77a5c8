/** For tests: the leader's loops that place tasks with volumes, and nodes that obey at once, in virtual time. */
import { millisToNanos, formatRfc3339, type Millis } from '../../lib/clock.js';
import { changesMounts } from '../../model/dataset/comparison.js';
import { NO_ERROR } from '../../model/reasons.js';
import { isAfter, isTerminal, isDesiredToRun } from '../../model/task/state.js';
import { markStale, withFilledCopy } from '../../model/volume/copies.js';
import type { NodeSpecInput } from '../../proto/gen/swarm/v1/NodeSpec.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeService, makeServiceSpec, makeTask } from '../../proto/objects.js';
import type { OnLoss, ServiceSpec, Task, TaskState, VolumeOperation } from '../../proto/types.js';
import type { SurveyNodeFunction } from '../data/volumes/ask-node.js';
import { FolderTracker } from '../data/volumes/folder-tracker.js';
import { VolumeSurveyor } from '../data/volumes/surveyor.js';
import { VolumeTracker } from '../data/volumes/tracker.js';
import { ANY_DATA_CONSENT, withDataBinding } from '../rules/datasets/changes.js';
import { computeUpdate } from '../rules/specs/service-changes.js';
import { isOnLostNode } from '../rules/tasks/task.js';
import { withOperationEnded, buildVolumeUpdate, withOperation } from '../rules/volumes/operation.js';
import { Orchestrator } from '../services/orchestrator/orchestrator.js';
import { TaskReaper } from '../services/orchestrator/task-reaper.js';
import { Scheduler } from '../services/scheduler/scheduler.js';
import type { StoreChange } from '../store/types.js';
import { NO_TRAFFIC } from './unused-dependencies.js';
import { VolumeStore } from './volumes.js';

export interface SpecOverrides extends ServiceSpecInput {
  /** Sources of its mounts. Default: "data". ":ro" at the end mounts one read-only. */
  mounts?: string[];
  /** Whether its volumes start with the files of a project. */
  isSeeded?: boolean;
  constraints?: string[];
  image?: string;
  args?: string[];
  cpus?: number;
}

export const JOB = { mode: { replicated_job: {} } };
export const START_FIRST = { update_config: { order: 'start_first', parallelism: 1 } } as const;
const STEP_MS: Millis = 20;
const WAY_UP: Partial<Record<TaskState, TaskState>> = { assigned: 'ready', ready: 'starting', starting: 'running' };

export function specOf(name: string, overrides: SpecOverrides = {}): ServiceSpec {
  const {
    mounts: sources = ['data'],
    constraints = [],
    image = 'app:1',
    args = [],
    cpus = 0,
    isSeeded,
    ...spec
  } = overrides;
  const mounts = sources.map((text, at) => ({
    type: 'volume' as const,
    source: text.replace(/:ro$/, ''),
    target: `/${at}`,
    read_only: text.endsWith(':ro'),
  }));
  const project_mounts = isSeeded ? mounts.map(({ source }) => ({ path: `./${source}`, volume: source })) : [];
  const resources = { reservations: { nano_cpus: cpus * 1e9 } };
  const task_template = {
    container_spec: { image, args, mounts, project_mounts },
    placement: { constraints },
    resources,
  };
  return makeServiceSpec({ name, mode: { replicated: { replicas: 1 } }, task_template, ...spec });
}

/** Each of the nodes h1 to h3 has two processors. */
export class VolumeCluster extends VolumeStore {
  /** Whether a task that must stop has stopped by this time. */
  stops: (task: Task) => boolean = () => true;
  /** Whether the start of a task is over by this time. */
  starts: (task: Task) => boolean = () => true;
  /** How a task ends at its start. Undefined: it runs. */
  ends: (task: Task) => 'complete' | 'failed' | undefined = () => undefined;
  /** Resolves when the nodes answer a survey. They have no volumes that the store does not know. */
  surveys: Promise<void> = Promise.resolve();
  /** The largest number of containers that one service name has had on one node. */
  mostAtOnce = 0;
  #created = 0;

  static async start(on_loss: OnLoss = 'wait'): Promise<VolumeCluster> {
    const made = new VolumeCluster();
    await made.fill();
    await made.setOnLoss(on_loss);
    for (const node of [...made.view.nodes.values()]) {
      const description = { ...node.description, resources: { nano_cpus: 2e9 } };
      await made.write({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
    }
    made.#startLoops();
    return made;
  }
  #startLoops(): void {
    const finding = { shared: false, empty: false, modified: 0 };
    const surveyNode: SurveyNodeFunction = async (nodeId, { names }) => {
      await this.surveys;
      const has = (name: string): boolean =>
        [...this.view.volumes.byName(name)].some((volume) =>
          [volume, ...volume.copies].some(({ node_id }) => node_id === nodeId),
        );
      return { nodeId, found: new Map(names.filter(has).map((name) => [name, finding])) };
    };
    for (const Loop of [Orchestrator, TaskReaper, VolumeTracker, FolderTracker, Scheduler])
      new Loop({ ...this.options, ...NO_TRAFFIC }).start();
    new VolumeSurveyor({ ...this.options, surveyNode, onSkipped: () => undefined }).start();
  }

  /** Lets the loops and the nodes work until nothing changes any more, then lets `ms` pass, and does so again. */
  async settle(ms: Millis = 0): Promise<void> {
    for (let index = -1; index !== this.view.index;) {
      index = this.view.index;
      await this.clock.advance(STEP_MS);
      await this.store.update(() => [...this.view.tasks.values()].flatMap((task) => this.#report(task)));
      this.#countContainers();
    }
    if (ms > 0) await this.clock.advance(ms).then(() => this.settle());
  }
  async change(...changes: StoreChange[]): Promise<void> {
    await this.store.update(() => changes);
    await this.settle();
  }

  /** Creates or updates the services in one commit, with consent to any change of their directories. */
  deployAll(byService: Record<string, SpecOverrides>): Promise<void> {
    const changes = Object.entries(byService).map(([name, overrides]): StoreChange => {
      const [old, spec] = [this.view.services.byName(name), specOf(name, overrides)];
      if (!old) return { action: 'create', kind: 'service', object: makeService({ id: `s${++this.#created}`, spec }) };
      const moment = { view: this.view, now: this.clock.now() };
      const next = { ...old, ...computeUpdate(moment, old, spec) };
      const consent = ANY_DATA_CONSENT;
      const object = changesMounts(old.spec, spec) ? withDataBinding(moment, old, next, consent) : next;
      return { action: 'update', kind: 'service', object };
    });
    return this.change(...changes);
  }
  deploy(name: string, overrides: SpecOverrides = {}): Promise<void> {
    return this.deployAll({ [name]: overrides });
  }
  remove(name: string): Promise<void> {
    return this.change({ action: 'remove', kind: 'service', object: this.view.services.byName(name)! });
  }
  setOnLoss(on_loss: OnLoss): Promise<void> {
    const cluster = this.view.cluster()!;
    return this.change({
      action: 'update',
      kind: 'cluster',
      object: { ...cluster, spec: { ...cluster.spec, on_loss } },
    });
  }
  setSpec(id: string, spec: NodeSpecInput): Promise<void> {
    return this.change({ action: 'update', kind: 'node', object: makeNode({ ...this.view.nodes.get(id), spec }) });
  }
  setDown(id: string): Promise<void> {
    const status = { state: 'down', down_since: formatRfc3339(this.clock.now()) } as const;
    return this.change({ action: 'update', kind: 'node', object: makeNode({ ...this.view.nodes.get(id), status }) });
  }
  setUp(id: string): Promise<void> {
    return this.setNode(id, 'ready').then(() => this.settle());
  }

  begin(kind: VolumeOperation['kind'], id = 'data'): Promise<void> {
    return this.change(
      buildVolumeUpdate(
        withOperation({ view: this.view, now: this.clock.now() }, this.volume(id), kind, { id: 'op', kind }),
      ),
    );
  }
  hold(id = 'data'): Promise<void> {
    const hold = { since: formatRfc3339(this.clock.now()), max: millisToNanos(60_000) };
    return this.change(buildVolumeUpdate({ ...this.volume(id), hold }));
  }
  /** Ends the operation and its hold. With `nodeId`, it has put the data there. */
  end(nodeId?: string, id = 'data'): Promise<void> {
    const now = this.clock.now();
    const filled = { oldCopy: markStale(formatRfc3339(now)), now: formatRfc3339(now) };
    const volume = nodeId ? withFilledCopy(this.volume(id), { nodeId, ...filled }) : this.volume(id);
    return this.change(buildVolumeUpdate(withOperationEnded(volume, { state: 'succeeded', message: '' }, now)));
  }

  tasks(name: string): Task[] {
    return [...this.view.tasks.byService(this.view.services.byName(name)?.id ?? '')];
  }
  /** Returns the newest wanted task. */
  task(name: string): Task {
    return this.tasks(name).findLast(isDesiredToRun)!;
  }
  /** Returns the wanted tasks, such as "running on h1" or "pending: awaits_volume". */
  shown(name: string): string {
    const told = ({ node_id, status: { state, reason_code } }: Task): string =>
      `${state}${node_id && ` on ${node_id}`}${reason_code && `: ${reason_code}`}`;
    return this.tasks(name).filter(isDesiredToRun).map(told).join(', ');
  }

  #report(task: Task): StoreChange[] {
    const state = this.#nextState(task);
    if (!state) return [];
    const status = { ...task.status, state, unheard: false, ...(isDesiredToRun(task) && NO_ERROR) };
    const container = state === 'running' && { container_status: { container_id: task.id } };
    return [{ action: 'update', kind: 'task', object: makeTask({ ...task, status: { ...status, ...container } }) }];
  }
  #nextState(task: Task): TaskState | undefined {
    const { state, unheard } = task.status;
    if (!isAfter(state, 'pending') || isTerminal(state) || isOnLostNode(task, this.view)) return undefined;
    if (!isDesiredToRun(task)) return this.stops(task) ? 'shutdown' : undefined;
    if (unheard) return state;
    if (state === 'starting') return this.starts(task) ? (this.ends(task) ?? 'running') : undefined;
    return state === 'ready' && task.desired_state === 'ready' ? undefined : WAY_UP[state];
  }
  #countContainers(): void {
    const up = [...this.view.tasks.values()].filter(({ status }) => ['starting', 'running'].includes(status.state));
    const places = up.map(({ service_name, node_id }) => `${service_name} ${node_id}`);
    for (const place of places)
      this.mostAtOnce = Math.max(this.mostAtOnce, places.filter((other) => other === place).length);
  }
}
