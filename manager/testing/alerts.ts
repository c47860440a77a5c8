import assert from 'node:assert/strict';
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { NO_ERROR } from '../../model/reasons.js';
import { makeAlertChannel } from '../../proto/alert-objects.js';
import type { Notice, Task } from '../../proto/types.js';
import { createTestTrialRunner } from './health.js';
import { IncidentLoop } from '../monitoring/alerts/incident-loop.js';
import { ProblemTracker } from '../monitoring/alerts/problem-tracker.js';
import { apiWith } from './api.js';
import { DeployWorld } from './deploys.js';

/** Tasks with a lower memory limit are killed as soon as they run. */
const MEMORY_NEEDED = 256 * 2 ** 20;

/** For tests: a `DeployWorld` whose leader keeps incidents, with the nodes n1 to n3 and the channel "ops". */
export class AlertWorld extends DeployWorld {
  /** Every notice that was ever stored. */
  readonly notices: Notice[] = [];
  readonly #problemTracker = new ProblemTracker();
  #loop: IncidentLoop | undefined;

  static override async start(): Promise<AlertWorld> {
    const world = new AlertWorld();
    await world.createCluster({ default_backups_off: true }); // its leader has no loops for backups
    for (const id of ['n1', 'n2', 'n3']) await world.addNode(id, { spec: { name: id } });
    await world.addNetwork('ingress');
    await world.addChannel('ops');
    world.store.watch(({ events }) => {
      for (const event of events)
        if (event.kind === 'notice' && event.action === 'create') world.notices.push(event.object);
    });
    await world.changeLeader();
    await world.clock.advance(60_000);
    return world;
  }

  /** Such as "firing: node n1 is down". */
  get messages(): string[] {
    return this.notices.map(({ kind, title }) => `${kind}: ${title}`);
  }
  async addChannel(name: string): Promise<void> {
    const object = makeAlertChannel({ id: name, spec: { name } });
    await this.write({ action: 'create', kind: 'alert_channel', object });
  }
  async lose(...ids: string[]): Promise<void> {
    const down_since = formatRfc3339(this.clock.now());
    for (const id of ids)
      await this.setNode(id, { status: { state: 'down', message: 'heartbeat failure', down_since } });
  }
  async bringBack(...ids: string[]): Promise<void> {
    for (const id of ids) await this.setNode(id, { status: { state: 'ready' } });
    // Their agents report the tasks that have run all the time.
    for (const task of ids.flatMap((id) => [...this.store.view.tasks.byNode(id)])) {
      const status = { ...task.status, ...NO_ERROR, unheard: false };
      if (task.status.unheard) await this.write({ action: 'update', kind: 'task', object: { ...task, status } });
    }
  }
  async fail(task: Task, status: Partial<Task['status']>): Promise<void> {
    const object = { ...task, status: { ...task.status, state: 'failed' as const, ...status } };
    await this.write({ action: 'update', kind: 'task', object });
  }

  override api(): ReturnType<DeployWorld['api']> {
    const { store, clock, random, measured: samples } = this;
    return apiWith({
      store,
      clock,
      random,
      samples,
      findSince: this.#problemTracker.findSince,
      wasExplained: this.#problemTracker.wasExplained,
    });
  }
  override async stopLeader(): Promise<void> {
    await Promise.all([super.stopLeader(), this.#loop?.stop()]);
  }
  override async changeLeader(): Promise<void> {
    await super.changeLeader();
    const { store, clock, random, measured: samples } = this;
    const log = { ...silentLog, error: (fields: object) => assert.fail(String(Object.values(fields))) };
    this.#loop = new IncidentLoop({
      store,
      clock,
      random,
      log,
      samples,
      problemTracker: this.#problemTracker,
      runTrial: createTestTrialRunner(this),
      onFatal: (error) => assert.ifError(error),
    });
    this.#loop.start();
  }
  override async tick(ms?: Millis): Promise<void> {
    await super.tick(ms);
    for (const task of [...this.store.view.tasks.values()]) {
      const limit = task.spec.resources?.limits?.memory_bytes || Infinity;
      if (task.status.state === 'running' && limit < MEMORY_NEEDED)
        await this.fail(task, { err: 'task: non-zero exit (137): out of memory', reason_code: 'out_of_memory' });
    }
  }
}
