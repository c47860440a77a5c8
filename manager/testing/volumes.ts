import { formatRfc3339, SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import { makeCluster, makeNode, makeService, makeTask, makeVolume } from '../../proto/objects.js';
import type { NodeState, Task, Volume } from '../../proto/types.js';
import type { LoopOptions } from '../loops/keyed-loop.js';
import type { StoreChange } from '../store/types.js';
import { localStore } from './store.js';

/** For tests: a store with the nodes h1 to h3, in which the test writes services, tasks and volumes by hand. */
export class VolumeStore {
  readonly clock = new SimClock();
  readonly store = localStore(this.clock);
  readonly view = this.store.view;
  readonly options: LoopOptions = {
    store: this.store,
    clock: this.clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: (error) => {
      throw error;
    },
  };
  #tasks = 0;

  static async open(): Promise<VolumeStore> {
    const made = new VolumeStore();
    await made.fill();
    return made;
  }
  protected async fill(): Promise<void> {
    await this.write({
      action: 'create',
      kind: 'cluster',
      object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }),
    });
    for (const id of ['h1', 'h2', 'h3']) {
      const description = { hostname: id, feature_level: FEATURE_LEVEL };
      const object = makeNode({ id, status: { state: 'ready' }, description });
      await this.write({ action: 'create', kind: 'node', object });
    }
  }

  /** Commits the changes, and lets the loops that run decide. */
  async write(...changes: StoreChange[]): Promise<void> {
    await this.store.update(() => changes);
    await this.clock.advance(1);
  }
  setNode(id: string, state: NodeState): Promise<void> {
    const node = this.view.nodes.get(id)!;
    return this.write({ action: 'update', kind: 'node', object: { ...node, status: { ...node.status, state } } });
  }
  /** Creates or replaces a service that mounts `source`. `on`: the only node that its constraints allow. */
  putService(
    name: string,
    { source = 'data', on, ...spec }: ServiceSpecInput & { source?: string; on?: string } = {},
  ): Promise<void> {
    const task_template = {
      container_spec: { mounts: [{ type: 'volume' as const, source, target: '/data' }] },
      placement: { constraints: on ? [`node.hostname==${on}`] : [] },
    };
    const old = this.view.services.get(name);
    const object = makeService({ ...old, id: name, spec: { name, task_template, ...spec } });
    return this.write({ action: old ? 'update' : 'create', kind: 'service', object });
  }
  removeService(name: string): Promise<void> {
    const tasks = [...this.view.tasks.byService(name)].map((object): StoreChange => ({
      action: 'remove',
      kind: 'task',
      object,
    }));
    return this.write(...tasks, { action: 'remove', kind: 'service', object: this.view.services.get(name)! });
  }
  /** Adds a task that runs on the node, or is pending without one. */
  async addTask(name: string, node_id = '', more: TaskInput = {}): Promise<string> {
    const { spec, job_status } = this.view.services.get(name)!;
    const object = makeTask({
      ...{ id: `t${++this.#tasks}`, service_id: name, service_name: name, slot: spec.mode.global ? 0 : 1, node_id },
      ...{ spec: spec.task_template, job_iteration: job_status?.job_iteration ?? null, desired_state: 'running' },
      status: { state: node_id === '' ? 'pending' : 'running', timestamp: formatRfc3339(this.clock.now()) },
      ...more,
    });
    await this.write({ action: 'create', kind: 'task', object });
    return object.id;
  }
  endTask(id: string, state: Task['status']['state'] = 'shutdown'): Promise<void> {
    const task = this.view.tasks.get(id)!;
    const object: Task = { ...task, desired_state: 'shutdown', status: { ...task.status, state } };
    return this.write({ action: 'update', kind: 'task', object });
  }
  /** Creates or changes the record "data", or the one with the given id. */
  putVolume(input: VolumeInput): Promise<void> {
    const old = this.view.volumes.get(input.id ?? 'data');
    const object = makeVolume({ id: 'data', name: 'data', ...old, ...input });
    return this.write({ action: old ? 'update' : 'create', kind: 'volume', object });
  }
  volume(id = 'data'): Volume {
    return this.view.volumes.get(id)!;
  }
  /** Returns a line for each record, such as "data on h1 for db, backup; split on h2". */
  records(): string[] {
    const lines = [...this.view.volumes.values()].map(({ id, node_id, services, copies }) => {
      const users = services.length > 0 ? ` for ${services.join(', ')}` : '';
      return [`${id} on ${node_id || 'no node'}${users}`, ...copies.map((copy) => `${copy.state} on ${copy.node_id}`)];
    });
    return lines.map((parts) => parts.join('; ')).sort();
  }
}
