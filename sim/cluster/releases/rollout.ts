/**
 * One service on a simulated cluster, with programs that break on time, engines that run health checks, and visitors.
 * It judges by the containers and by a node's records.
 */
import { TASK_LABEL } from '../../../engine/labels.js';
import { must } from '../../../lib/assert.js';
import { nanosToMillis, type Millis } from '../../../lib/clock.js';
import { isRevisionInProgress, getRevisionDisplayState } from '../../../model/revision/stack-history.js';
import { deploy } from '../../../client/stack/deploy.js';
import { planDeploy } from '../../../client/stack/make-plan.js';
import { Dice } from '../../dice.js';
import { ClusterClock } from '../clock.js';
import { Cluster } from '../cluster.js';
import { specsOf, STACK } from '../edits/shop.js';
import type { Host } from '../host/host.js';
import { NodeCalls } from '../host/node-calls.js';

/** `unhealthy`: fails its checks. `errors`: answers 500. `broken`: both. `hangs`: answers neither. */
export interface Defect {
  is: 'crashes' | 'unhealthy' | 'errors' | 'broken' | 'hangs';
  /** From the start of its container. */
  after: Millis;
}

export interface Setup {
  /** Keys of the service in the stack file. */
  service: object;
  rollbackOnFailure?: boolean;
}

type Container = Host['engine']['containers'][number];

/** One request comes in each. */
const TICK: Millis = 100;
const CHECK = { command: ['check'], timeout: 30e9, startPeriod: 0, startInterval: 0 };
const RETRIES = 3;
const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
const ignore = (): void => undefined;

export class Rollout {
  readonly cluster: Cluster;
  readonly clock = new ClusterClock();
  /** The expected number, so that it does not depend on whose turn it is. */
  failedRequests = 0;
  readonly #dice = new Dice(1);
  readonly #defects = new Map<string, Defect | undefined>();
  readonly #startedAt = new Map<Container, Millis>();
  #fatal: Error | undefined;

  static async found(managers = 1): Promise<Rollout> {
    const rollout = new Rollout(managers);
    rollout.cluster.found();
    await rollout.pass(3_000);
    return rollout;
  }
  private constructor(managers: number) {
    const onFatal = (where: string, cause: unknown): void => void (this.#fatal ??= new Error(where, { cause }));
    const around = { clock: this.clock, dice: this.#dice, trace: ignore, showsLogs: false, onFatal };
    const hooks = { onStart: ignore, onCommit: ignore, onAssignments: ignore };
    this.cluster = new Cluster(
      around,
      { ...hooks, nodeCalls: (host, caller) => calls.from(host, caller) },
      { managers, hosts: managers },
    );
    const calls: NodeCalls = new NodeCalls(this.cluster, around, { noteRestored: ignore, noteRemoved: ignore });
    for (const host of this.cluster.hosts) this.#equip(host);
  }

  /** The containers that run. */
  get running(): Container[] {
    return [...this.#startedAt.keys()].filter(({ state }) => state === 'running');
  }
  get images(): string[] {
    return this.running.map(({ config }) => config.Image).sort();
  }
  /** The states of the stack's revisions. */
  get history(): string[] {
    return this.cluster.view.stackRevisions.byStack(STACK).map(getRevisionDisplayState);
  }
  get update(): string {
    return this.cluster.view.services.byName(`${STACK}_web`)?.update_status?.state ?? 'none';
  }

  /** Resolves when the revision has ended, to its state at that moment. That decides the command's exit code. */
  async deploy(image: string, { service, rollbackOnFailure = false }: Setup, defect?: Defect): Promise<string> {
    this.#defects.set(image, defect);
    for (const { engine } of this.cluster.hosts)
      engine.images.set(image, defect?.is === 'crashes' ? { exitsAfter: { ms: defect.after, code: 1 } } : {});
    const { api } = must(this.cluster.leader?.manager, 'the leader');
    const context = { cluster: api, call, clock: this.clock, random: this.#dice };
    const wanted = must(specsOf({ services: { web: { image, ...service } } }), 'a valid file');
    const credentials = (): Promise<string> => Promise.resolve('');
    let id = '';
    planDeploy(context, { stack: STACK, wanted, prune: true, resolveImage: 'never', credentials }, ignore)
      .then((plan) => deploy(context, plan, { rollbackOnFailure }, ignore))
      .then(({ revision }) => (id = must(revision, 'a revision').id))
      .catch((cause: unknown) => (this.#fatal ??= new Error('the deploy is refused', { cause })));
    for (let waited = 0; waited < 400_000; waited += TICK) {
      await this.pass(TICK);
      const revision = this.cluster.view.stackRevisions.get(id);
      if (revision && !isRevisionInProgress(revision)) return revision.state;
    }
    return 'waits';
  }
  /** Returns the troubles in `swarm status`, as JSON. */
  async troubles(): Promise<string> {
    const { api } = must(this.cluster.leader?.manager, 'the leader');
    const [{ troubles }] = await Promise.all([api.getHealth({}, call), this.pass(1_000)]);
    return JSON.stringify(troubles);
  }
  async pass(ms: Millis): Promise<void> {
    for (let passed = 0; passed < ms; passed += TICK) {
      await this.clock.advance(TICK, () => !this.#fatal);
      if (this.#fatal) throw this.#fatal;
      this.#visit();
    }
  }

  /** Like the proxy, it tries another task if a connection is refused. */
  #visit(): void {
    const endpoints = this.cluster.hosts.flatMap(({ daemon }) => [...(daemon?.records?.endpoints.values() ?? [])]);
    const serving = new Set(endpoints.filter((one) => one.serving).map(({ task_id }) => task_id));
    const reached = this.running.filter(({ labels }) => serving.has(labels[TASK_LABEL] ?? ''));
    const failing = reached.filter((one) => ['errors', 'broken', 'hangs'].includes(this.#defectOf(one) ?? ''));
    this.failedRequests += reached.length === 0 ? 1 : failing.length / reached.length;
  }
  #defectOf(container: Container): Defect['is'] | undefined {
    const defect = this.#defects.get(container.config.Image);
    const age = this.clock.now() - must(this.#startedAt.get(container), 'its start');
    return defect && age >= defect.after ? defect.is : undefined;
  }
  #answerOf(container: Container) {
    const defect = this.#defectOf(container);
    if (defect === 'hangs') return defect;
    return defect === undefined || defect === 'errors' ? 'passed' : { summary: 'its command ended with 1', output: '' };
  }
  #equip({ engine, checks }: Host): void {
    const find = (id: string): Container =>
      must(
        engine.containers.find((one) => one.id === id),
        'a container',
      );
    Object.assign(engine.latency, { create: 200, start: 500, stop: 200 });
    checks.answer = ({ containerId }) => this.#answerOf(find(containerId));
    const start = engine.startContainer.bind(engine);
    engine.startContainer = async (id) => {
      const container = find(id);
      const check = container.config.Healthcheck;
      if (check) container.check = { ...CHECK, startPeriod: check.StartPeriod ?? 0 };
      await start(id);
      this.#startedAt.set(container, this.clock.now());
      if (container.check) this.#checkLater(engine, container, 0);
    };
  }
  /** As an engine does: each check begins one interval after the start, or after the end of the last one. */
  #checkLater(engine: Host['engine'], container: Container, failures: number): void {
    this.clock.after(nanosToMillis(container.config.Healthcheck?.Interval || 30e9), () => {
      const answer = this.#answerOf(container);
      this.clock.after(answer === 'hangs' ? nanosToMillis(CHECK.timeout) : 50, () => {
        if (container.state !== 'running') return;
        const streak = answer === 'passed' ? 0 : failures + 1;
        const health = streak === 0 ? 'healthy' : streak >= RETRIES ? 'unhealthy' : container.health;
        if (health !== container.health) engine.setHealth(container.id, health);
        this.#checkLater(engine, container, streak);
      });
    });
  }
}
