/** A cluster without faults, and a user who deploys to it with the code of `swarm stack`. */
import { TASK_LABEL } from '../../../engine/labels.js';
import { must } from '../../../lib/assert.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import type { ConvergenceVerdict } from '../../../model/convergence/observed.js';
import { listProgressBlockers, formatProgressSummary } from '../../../model/convergence/format.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import type { DeployContext } from '../../../client/context.js';
import { deploy } from '../../../client/stack/deploy.js';
import { followRevision } from '../../../client/follow.js';
import { planDeploy, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { makeRollbackPlan } from '../../../client/stack/make-rollback.js';
import type { StackSpecs } from '../../../stackfiles/stack-specs.js';
import { rule } from '../../context.js';
import { Dice } from '../../dice.js';
import { ClusterClock } from '../clock.js';
import { Cluster } from '../cluster.js';
import { NodeCalls } from '../host/node-calls.js';
import { Ledger } from '../rules/ledger.js';
import { checkRoutes } from '../rules/routes.js';
import type { Surroundings } from '../surroundings.js';
import { ask, askAndWait } from '../users/ask.js';
import { VAULT } from '../users/specs.js';
import { ONCE, STACK } from './shop.js';
import { IMAGES } from './values.js';

export interface Result {
  /** `refused`: before any change of a service. `unchanged`: there was nothing to do. */
  end: 'succeeded' | 'failed' | 'refused' | 'unchanged';
  message: string;
}

/** A deploy that takes longer has failed. It is far more than the slowest settings in `values.ts` need. */
const TIMEOUT: Millis = 90_000;
const TICK: Millis = 500;
const credentials = (): Promise<string> => Promise.resolve('');
const ignore = (): void => undefined;

export class Site {
  readonly cluster: Cluster;
  readonly #clock = new ClusterClock();
  readonly #around: Surroundings;
  #fatal: Error | undefined;

  static async found(seed: number): Promise<Site> {
    const site = new Site(seed);
    site.cluster.found();
    await site.#pass(1_500);
    await site.#createBackupTarget();
    return site;
  }
  private constructor(seed: number) {
    const onFatal = (where: string, cause: unknown): void => void (this.#fatal ??= new Error(where, { cause }));
    const around = { clock: this.#clock, dice: new Dice(seed), trace: ignore, showsLogs: false, onFatal };
    const hooks = { onStart: ignore, onCommit: ignore, onAssignments: ignore };
    this.#around = around;
    this.cluster = new Cluster(
      around,
      { ...hooks, nodeCalls: (host, caller) => calls.from(host, caller) },
      { managers: 1, hosts: 2 },
    );
    const calls: NodeCalls = new NodeCalls(this.cluster, around, new Ledger(this.cluster, around));
    for (const { engine } of this.cluster.hosts)
      for (const image of IMAGES) engine.images.set(image, { healthyAfter: TICK });
  }

  /** The number of the stack's last revision. */
  get revision(): number {
    return this.cluster.view.stackRevisions.byStack(STACK).at(-1)?.number ?? 0;
  }

  /** The number of the last revision that succeeded. A later one may have failed, and been taken back by itself. */
  get goodRevision(): number {
    const revisions = this.cluster.view.stackRevisions.byStack(STACK);
    return revisions.findLast(({ state }) => state === 'succeeded')?.number ?? 0;
  }

  deploy(wanted: StackSpecs): Promise<Result> {
    const request = { stack: STACK, wanted, prune: true, resolveImage: 'never', credentials } as const;
    return this.#command((context) => planDeploy(context, request, ignore));
  }
  rollBack(to: number): Promise<Result> {
    return this.#command((context) => makeRollbackPlan(context, { stack: STACK, to, credentials }));
  }

  async #createBackupTarget(): Promise<void> {
    const { api } = must(this.cluster.managers[0], 'the manager');
    const { spec } = makeBackupTarget({
      spec: { name: VAULT, address: '/vault', credentials: { password: 'secret' } },
    });
    const answer = await this.#outlast(
      askAndWait(this.#around, `create ${VAULT}`, (call) =>
        api.createBackupTarget({ spec, node: '', recovery_key: '' }, call),
      ),
    );
    rule(answer === 'done', 'a backup target can be created', () => answer);
  }

  /** Lets time pass until the work has ended. */
  async #outlast<T>(running: Promise<T>): Promise<T> {
    const state = { isOver: false };
    const end = (): void => void (state.isOver = true);
    running.then(end, end);
    for (let waited = 0; !state.isOver; waited += TICK) {
      rule(waited < 2 * TIMEOUT, 'deploys end', () => 'the command outlasts its time limit');
      await this.#pass(TICK);
    }
    return running;
  }

  /** Also checks that the nodes have the stored routes when the command has ended. */
  async #command(plan: (context: DeployContext) => Promise<PlannedDeploy>): Promise<Result> {
    const result = await this.#outlast(this.#carryOut(plan));
    await this.#pass(2 * TICK);
    for (const host of result.end === 'succeeded' ? this.cluster.hosts : []) {
      checkRoutes(host, this.cluster.view);
    }
    return result;
  }

  async #carryOut(plan: (context: DeployContext) => Promise<PlannedDeploy>): Promise<Result> {
    const { api } = must(this.cluster.managers[0], 'the manager');
    const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
    const context = { cluster: api, call, clock: this.#clock, random: this.#around.dice };
    const before = this.revision;
    try {
      // No image of the site converts data.
      const options = {
        timeout: millisToNanos(TIMEOUT),
        accept: ['EARLIER_IMAGE', 'UPGRADE_WITHOUT_BACKUP'],
      };
      const { revision, specs } = await deploy(context, await plan(context), options, ignore);
      if (!revision) return { end: 'unchanged', message: '' };
      const ended = await followRevision(context, { revision, until: 'over', deployed: specs }, (progress) => {
        if (progress.type === 'standing') progress.verdicts.forEach((verdict) => this.#checkSaysWhy(verdict));
      });
      const { state, message } = must(ended.revision, 'the revision');
      return { end: state === 'succeeded' ? state : 'failed', message };
    } catch (error) {
      if (!(error instanceof SwarmError) || this.revision !== before) throw error;
      return { end: 'refused', message: error.message };
    }
  }

  #checkSaysWhy(verdict: ConvergenceVerdict): void {
    if (verdict.phase !== 'waiting' || listProgressBlockers(verdict).length > 0 || (verdict.pause ?? verdict.awaited))
      return;
    this.#fatal ??= new Error(`a deploy waits at "${formatProgressSummary(verdict)}", and does not say for what`);
  }

  async #pass(ms: Millis): Promise<void> {
    await this.#clock.advance(ms, () => !this.#fatal);
    if (this.#fatal) throw this.#fatal;
    const { view, hosts, managers } = this.cluster;
    for (const { engine } of hosts) {
      for (const { id, config, labels } of engine.containers)
        if (config.Cmd?.[0] === ONCE || view.tasks.get(labels[TASK_LABEL] ?? '')?.job_iteration) engine.exit(id, 0);
    }
    for (const { id, version } of [...view.services.values()].filter(isAwaitingPromotion)) {
      const promotions = [{ ref: id, version: version.index }];
      ask(this.#around, 'promote', (call) => must(managers[0], 'the manager').api.promote({ promotions }, call));
    }
  }
}
