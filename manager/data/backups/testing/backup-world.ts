import type { Millis } from '../../../../lib/clock.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { isDesiredToRun } from '../../../../model/task/state.js';
import { listVolumeBindings } from '../../../../model/volume/binding.js';
import { makeBackupChoice } from '../../../../proto/blank.js';
import type { BackupChoiceInput } from '../../../../proto/gen/swarm/v1/BackupChoice.js';
import type { BackupPolicyInput } from '../../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { RestoreVolumeRequest } from '../../../../proto/gen/swarm/v1/RestoreVolumeRequest.js';
import type { VolumePolicyInput } from '../../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeBackupTarget, makeNode, makeService } from '../../../../proto/objects.js';
import type { Task } from '../../../../proto/types.js';
import { findStartObstacle } from '../../../rules/placement/start-obstacle.js';
import type { LeaderLoop } from '../../../store/types.js';
import { NO_MONITORING, NO_PULLS } from '../../../testing/unused-dependencies.js';
import { VolumeStore } from '../../../testing/volumes.js';
import { createVolumeLoops } from '../../../volume-loops.js';
import { VolumeTracker } from '../../volumes/tracker.js';
import { withBuiltInTarget } from '../built-in/calls.js';
import { isNodeUp } from '../nodes.js';
import { withPasswordGuard } from '../password-guard.js';
import { BackupApi } from '../requests.js';
import { BackupTargetApi } from '../target-requests.js';
import { FakeNodes } from './fake-nodes.js';

export const NEVER = new AbortController().signal;
export const VAULT = { name: 'vault', address: '/backups', credentials: { password: 'hunter2' } };

/** For tests: the loops for volumes, with the workers h1 and h2, the manager h3, the target "vault", and requests. */
export class BackupWorld {
  readonly cluster: VolumeStore;
  readonly nodes: FakeNodes;
  readonly backups: BackupApi;
  readonly targets: BackupTargetApi;
  /** How often the tasks of a volume were held. */
  holds = 0;
  readonly #loops: LeaderLoop[];

  private constructor(cluster: VolumeStore) {
    this.cluster = cluster;
    this.nodes = new FakeNodes(cluster.clock);
    const options = {
      ...cluster.options,
      callNode: withPasswordGuard(cluster.store, withBuiltInTarget(cluster.store, this.nodes.call)),
    };
    this.backups = new BackupApi(options);
    this.targets = new BackupTargetApi(options);
    const localManager = { nodeId: 'h3', backup: () => Promise.resolve([Buffer.from('state')]) };
    this.#loops = [
      new VolumeTracker(options),
      ...createVolumeLoops({ ...options, ...NO_PULLS, ...NO_MONITORING, localManager }),
    ];
    cluster.store.watch(({ events }) => {
      for (const event of events)
        if (event.kind === 'volume' && event.action === 'update' && event.object.hold && !event.old.hold) this.holds++;
      void this.#followVolumes();
    });
    for (const loop of this.#loops) loop.start();
  }

  static async open(): Promise<BackupWorld> {
    const cluster = await VolumeStore.open();
    for (const node of [...cluster.view.nodes.values()]) {
      const description = { ...node.description, feature_level: FEATURE_LEVEL };
      const object = makeNode({ ...node, description, manager_status: node.id === 'h3' ? { addr: 'h3:2377' } : null });
      await cluster.write({ action: 'update', kind: 'node', object });
    }
    await cluster.write({
      action: 'create',
      kind: 'backup_target',
      object: makeBackupTarget({ id: 'v', spec: VAULT }),
    });
    return new BackupWorld(cluster);
  }

  /** Returns a world in which the service db runs on h1, with the text "rows" in its volume "data". */
  static async withDatabase(backup: BackupPolicyInput = {}, more: VolumePolicyInput = {}): Promise<BackupWorld> {
    const world = await BackupWorld.open();
    await world.deploy({ data: { backup: { target: 'vault', method: 'stop', ...backup }, ...more } });
    return world;
  }
  /** Starts the service db on h1 with these volumes. */
  async deploy(policies: Record<string, VolumePolicyInput>, constraints: string[] = []): Promise<void> {
    const volumes = Object.entries(policies).map(([source, policy]) => ({ source, ...policy }));
    const mounts = volumes.map(({ source }) => ({ type: 'volume' as const, source, target: `/${source}` }));
    const task_template = { container_spec: { mounts }, placement: { constraints } };
    const object = makeService({ id: 'db', spec: { name: 'db', task_template, volumes } });
    await this.cluster.write({ action: 'create', kind: 'service', object });
    for (const { source } of volumes) this.nodes.data.set(`h1:${source}`, 'rows');
    await this.cluster.addTask('db', 'h1', { ...RUNNING, running_since: 'the start' });
  }

  pass(ms: Millis): Promise<void> {
    return this.cluster.clock.advance(ms);
  }
  /** Lets time pass while a request waits for a node. */
  async answer<T>(request: Promise<T>): Promise<T> {
    let isOpen = true;
    void Promise.allSettled([request]).then(() => (isOpen = false));
    for (await this.pass(0); isOpen;) await this.pass(500);
    return request;
  }
  async changeLeader(pause: Millis = 0): Promise<void> {
    await Promise.all(this.#loops.map((loop) => loop.stop()));
    await this.pass(pause);
    for (const loop of this.#loops) loop.start();
    await this.pass(1);
  }

  async backUp(ref = 'data', { accept = false } = {}): Promise<string> {
    await this.backups.backUp(ref, accept);
    await this.pass(10_000);
    return this.result(ref);
  }
  /** Only stores the request. */
  async request(
    overrides: Partial<Omit<RestoreVolumeRequest, 'backup'>> & { backup?: BackupChoiceInput },
  ): Promise<void> {
    const request = {
      ref: 'data',
      node: '',
      test: false,
      replace: false,
      alone: false,
      before_revision: 0,
      ...overrides,
    };
    await this.answer(this.backups.restore({ ...request, backup: makeBackupChoice(overrides.backup) }, NEVER));
  }
  async restore(overrides: Parameters<BackupWorld['request']>[0] = {}): Promise<string> {
    await this.request(overrides);
    await this.pass(10_000);
    return this.result(overrides.ref);
  }
  /** Returns how the last operation has ended. */
  result(id = 'data'): string {
    const last = this.cluster.view.volumes.get(id)?.history.at(-1);
    return last ? `${last.state}: ${last.message}` : '';
  }

  /** Stands for the orchestrator, the scheduler and the agents: a task runs where its data is, unless that is held. */
  #followVolumes(): Promise<void> {
    return this.cluster.store.update((view) =>
      [...view.tasks.values()].filter(isDesiredToRun).flatMap((task) => {
        const service = view.services.get(task.service_id);
        const volumes = service ? listVolumeBindings(task, service, view).flatMap(({ volume }) => volume ?? []) : [];
        const [home, ...others] = new Set(volumes.map(({ node_id }) => node_id));
        if (!home) return [];
        const node = view.nodes.get(home);
        const isAdmitted =
          task.node_id === home || (node && !findStartObstacle(view, task, { node, listTasksWithMounts: () => [] }));
        const runs = isAdmitted && others.length === 0 && isNodeUp(view, home) && !volumes.some(({ hold }) => hold);
        if (task.node_id === (runs ? home : '')) return [];
        const status: Task['status'] = { ...task.status, state: runs ? 'running' : 'pending' };
        return [{ action: 'update', kind: 'task', object: { ...task, node_id: runs ? home : '', status } }];
      }),
    );
  }

  /** The node on which the task of db runs. "": it waits. */
  get runsOn(): string {
    return [...this.cluster.view.tasks.byService('db')][0]!.node_id;
  }
}

const RUNNING = { status: { state: 'running', container_status: { container_id: 'container' } } } as const;
