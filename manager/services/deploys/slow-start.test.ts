/** Deploys of services that need longer to start than their health check allows, in virtual time. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { nanosToMillis, parseTime } from '../../../lib/clock.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Task } from '../../../proto/types.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

/** After this time, the engine calls a container unhealthy: three checks, 5 s apart. */
const ALLOWED_MS = 15_000;

/** The tag of an image says how many seconds its tasks need to become healthy. */
class SlowWorld extends DeployWorld {
  /** For each task that has ended its start: how long that took, and how it ended. */
  readonly starts: string[] = [];

  override async work(): Promise<boolean> {
    const isStarting = (task: Task): boolean => task.status.state === 'starting' && task.desired_state === 'running';
    for (const task of [...this.store.view.tasks.values()].filter(isStarting)) await this.#check(task);
    return super.work(1, (task) => !isStarting(task));
  }
  async #check(task: Task): Promise<void> {
    const needs = Number(task.spec.container_spec.image.split(':')[1]) * 1000;
    const allowed = ALLOWED_MS + nanosToMillis(task.extra_start_time);
    if (this.clock.now() - parseTime(task.status.timestamp) < Math.min(needs, allowed)) return;
    const end =
      needs <= allowed
        ? ({ state: 'running', start_overrun: Math.max(0, needs - ALLOWED_MS) * 1e6 } as const)
        : ({ state: 'failed', err: 'unhealthy', reason_code: 'unhealthy' } as const);
    this.starts.push(`${end.state} after ${Math.min(needs, allowed) / 1000} s`);
    await this.write({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, ...end } } });
  }
  /** Returns the state of the revision, and the starts during its deploy. */
  async release(seconds: number, more: ServiceSpecInput = {}): Promise<unknown[]> {
    this.starts.length = 0;
    await this.deploy([shop('app', `app:${seconds}`, more)]);
    return [this.revisions.at(-1)?.state, ...this.starts];
  }
}

async function start(t: TestContext): Promise<SlowWorld> {
  const world = new SlowWorld();
  await world.createCluster();
  await world.addNode('n1');
  await world.changeLeader();
  t.after(() => world.stopLeader());
  return world;
}

test('slow start: the first deploy succeeds with the second try, and later releases with their first', async (t) => {
  const w = await start(t);
  assert.deepEqual(await w.release(25), ['succeeded', 'failed after 15 s', 'running after 25 s']);
  assert.deepEqual(await w.release(26), ['succeeded', 'running after 26 s']);
  const three = { mode: { replicated: { replicas: 3 } } };
  assert.deepEqual(await w.release(26, three), ['succeeded', 'running after 26 s', 'running after 26 s']);
});

test('slow start: a bad release gets no more time than the last start has needed', async (t) => {
  const w = await start(t);
  await w.release(100);
  await w.release(1);
  const [state, first] = await w.release(Infinity, { update_config: { failure_action: 'rollback' } });
  assert.deepEqual([state, first], ['failed', 'failed after 15 s']);
  assert.equal(w.named('app').spec.task_template.container_spec.image, 'app:1');
});

test('slow start: a release that has become slow fails, and gets more time when it is deployed again', async (t) => {
  const w = await start(t);
  await w.release(1);
  assert.deepEqual((await w.release(25)).slice(0, 2), ['failed', 'failed after 15 s']);
  await w.pass(20_000);
  assert.deepEqual(await w.release(25), ['succeeded', 'running after 25 s']);
});

test('slow start: a deploy waits for three tries, and the later ones have a limit', async (t) => {
  const w = await start(t);
  const tries = (...seconds: number[]): string[] => seconds.map((time) => `failed after ${time} s`);
  assert.deepEqual(await w.release(Infinity), ['failed', ...tries(15, 45, 135)]);
  await w.until(() => w.starts.length === 5, 5_000);
  assert.deepEqual(w.starts.slice(3), tries(315, 315));
});
