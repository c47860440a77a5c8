import assert from 'node:assert/strict';
import { parseTime, type Millis } from '../../lib/clock.js';
import { generateId } from '../../lib/id.js';
import { silentLog } from '../../lib/log.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import type { HealthSamples } from '../../model/health/problem.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isRevisionInProgress, findLastRequestedRevision } from '../../model/revision/stack-history.js';
import { isDesiredToRun } from '../../model/task/state.js';
import type { RouteResponseStats } from '../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../model/usage/use.js';
import type { DeployStackRequest } from '../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Service, ServiceSpec, StackRevision, Task } from '../../proto/types.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { Deployer } from '../services/deploys/deployer.js';
import type { QueryProxies } from '../services/deploys/proxies.js';
import { StackApi } from '../services/deploys/stack-requests.js';
import { listStackServices } from '../services/deploys/stack.js';
import { RemovedStackReaper } from '../services/removals/expirer.js';
import { ServiceApi } from '../services/requests/services.js';
import { RevisionRecorder } from '../services/revisions/recorder.js';
import type { LeaderLoop } from '../store/types.js';
import { apiWith } from './api.js';
import { World } from './orchestrator.js';

const imageOf = ({ spec }: Task): string => spec.container_spec.image;

/** A service of the stack "shop". The tag of its image says how its tasks behave in a `DeployWorld`. */
export function shop(name: string, image: string, more: ServiceSpecInput = {}): ServiceSpec {
  const { task_template: task } = more;
  return makeServiceSpec({
    mode: { replicated: { replicas: 1 } },
    ...more,
    name,
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { ...task, container_spec: { ...task?.container_spec, image } },
  });
}

/**
 * For tests: a `World` with a leader that carries out deploys. Images with the tag "bad" fail at their start, those
 * with "late" 20 s after it, and those with "huge" fit no node.
 */
export class DeployWorld extends World {
  readonly stacks = new StackApi(this);
  readonly services = new ServiceApi(this);
  /** What each node uses. */
  readonly use = new Map<string, HostSample>();
  /** The requests to each service. */
  requestsOf: HealthSamples['listRequestPeriods'] = (id) => this.answersOf(id);
  /** The same, as the deployer gets them. */
  answersOf: RouteResponseStats['listPeriods'] = () => [];
  knownUntil = (): Millis => this.clock.now() - (this.clock.now() % SAMPLE_INTERVAL);
  askProxies: QueryProxies = () => Promise.resolve(undefined);
  callNode: CallNode = () => assert.fail('no node takes calls');
  readonly measured: HealthSamples = {
    getHostSample: (id) => this.use.get(id),
    listRequestPeriods: (id) => this.requestsOf(id),
  };
  override fails = (task: Task): boolean => imageOf(task).endsWith(':bad');
  override fitsNode: World['fitsNode'] = (task) => !imageOf(task).endsWith(':huge');
  #loops: LeaderLoop[] = [];

  static async start(): Promise<DeployWorld> {
    const world = new DeployWorld();
    await world.createCluster({ default_backups_off: true }); // its leader has no loops for backups
    await world.addNode('n1');
    await world.addNetwork('ingress');
    await world.changeLeader();
    return world;
  }

  api(): ClusterApi {
    const { store, clock, random } = this;
    return apiWith({ store, clock, random, samples: this.measured });
  }

  async stopLeader(): Promise<void> {
    await Promise.all(this.#loops.splice(0).map((loop) => loop.stop()));
  }
  /** The new leader knows only what is stored. */
  async changeLeader(): Promise<void> {
    await this.stopLeader();
    const { store, clock, random } = this;
    const options = { store, clock, random, log: silentLog, onFatal: (error: unknown) => assert.ifError(error) };
    const requestStats = {
      listPeriods: (id: string) => this.answersOf(id),
      getCompleteUntil: () => this.knownUntil(),
    };
    const askProxies: QueryProxies = (...call) => this.askProxies(...call);
    const callNode: CallNode = (...call) => this.callNode(...call);
    this.#loops = [
      new Deployer({ ...options, requestStats, askProxies, callNode }),
      new RevisionRecorder(options),
      new RemovedStackReaper(options),
    ];
    for (const loop of this.#loops) loop.start();
  }

  /** Returns the request of a command that has just made its plan. */
  request(specs: readonly ServiceSpec[], more: Partial<DeployStackRequest> = {}): DeployStackRequest {
    return {
      stack: 'shop',
      id: generateId(this.random),
      follows: findLastRequestedRevision(this.revisions)?.request_id ?? '',
      remove_services: [],
      services: specs.map((spec) => ({ spec, version: 0, keeps_replicas: false, forces: false, run_skipped: false })),
      restores: 0,
      rollback_on_failure: false,
      timeout: 0,
      name: '',
      rollback_within: 0,
      lost_folders: [],
      sources: null,
      files: null,
      commit: null,
      convert_folders: [],
      set_variables: [],
      ...more,
    };
  }
  /** Stores a deploy, as a command does that is killed right afterwards. */
  begin(specs: readonly ServiceSpec[], more: Partial<DeployStackRequest> = {}): Promise<StackRevision | null> {
    return this.stacks.deploy(this.request(specs, more));
  }
  async deploy(specs: readonly ServiceSpec[], more: Partial<DeployStackRequest> = {}): Promise<void> {
    await this.begin(specs, more);
    await this.finish();
  }
  /** Lets time pass until no revision is under way. */
  finish(): Promise<void> {
    return this.until(() => !this.revisions.some(isRevisionInProgress));
  }
  async until(isDone: () => boolean, tickMs?: Millis): Promise<void> {
    for (let ticks = 0; !isDone(); ticks++) {
      assert.ok(ticks < 2_000, `no end: ${this.history.join(', ')}`);
      await this.tick(tickMs);
    }
  }
  async pass(ms: Millis): Promise<void> {
    const end = this.clock.now() + ms;
    await this.until(() => this.clock.now() >= end, Math.max(500, ms / 100));
  }
  /** Moves everything on by one step. */
  async tick(ms: Millis = 500): Promise<void> {
    await this.decide();
    await this.work();
    for (const task of this.#running()) {
      const isDue = imageOf(task).endsWith(':late') && parseTime(task.running_since) + 20_000 <= this.clock.now();
      if (isDue) await this.report(task, 'failed');
    }
    await this.clock.advance(ms);
  }

  get revisions(): StackRevision[] {
    return this.store.view.stackRevisions.byStack('shop');
  }
  /** Such as "3 rolled_back to 1 succeeded". */
  get history(): string[] {
    return this.revisions.map(
      ({ number, cause, restores, state }) =>
        `${number} ${cause}${cause === 'rolled_back' ? ` to ${restores}` : ''} ${state}`,
    );
  }
  /** The images in the specifications of the stack's services. */
  get images(): string[] {
    return listStackServices(this.store.view, 'shop')
      .map(({ spec }) => spec.task_template.container_spec.image)
      .sort();
  }
  /** The image of each task that serves. */
  get serving(): string[] {
    return this.#running().filter(isDesiredToRun).map(imageOf).sort();
  }
  named(name: string): Service {
    return this.store.view.services.byName(name)!;
  }
  #running(): Task[] {
    return [...this.store.view.tasks.values()].filter(({ status }) => status.state === 'running');
  }
}
