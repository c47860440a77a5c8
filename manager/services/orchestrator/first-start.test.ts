/** Upgrades whose first start takes longer than its health check allows, in virtual time. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { MINUTE, nanosToMillis, parseTime } from '../../../lib/clock.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { CONVERTS_DATA_LABEL } from '../../../model/labels.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

/** After this time, the engine calls a container unhealthy. */
const ALLOWED_MS = 15_000;
const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };

/** The tag of an image says how many seconds its tasks need to become healthy. */
class ConvertingWorld extends DeployWorld {
  /** How each start has ended. */
  readonly starts: string[] = [];

  override async work(): Promise<boolean> {
    const isStarting = (task: Task): boolean => task.status.state === 'starting' && task.desired_state === 'running';
    for (const task of [...this.store.view.tasks.values()].filter(isStarting)) await this.#check(task);
    return super.work(1, (task) => !isStarting(task));
  }
  async #check(task: Task): Promise<void> {
    const needs = Number(task.spec.container_spec.image.split(':')[1]) * 1000;
    const allowed = Math.max(ALLOWED_MS + nanosToMillis(task.extra_start_time), nanosToMillis(task.first_start_time));
    if (this.clock.now() - parseTime(task.status.timestamp) < Math.min(needs, allowed)) return;
    const end = needs <= allowed ? ({ state: 'running' } as const) : ({ state: 'failed', err: 'unhealthy' } as const);
    this.starts.push(`${end.state} after ${Math.min(needs, allowed) / 1000} s`);
    await this.write({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, ...end } } });
  }
  /** Returns the state of the revision, and how its first start has ended. */
  async upgrade(spec: ServiceSpec, rollback_on_failure = false): Promise<unknown[]> {
    this.starts.length = 0;
    const { number } = (await this.begin([spec], { rollback_on_failure }))!;
    const getState = () => this.revisions.find((revision) => revision.number === number)?.state;
    await this.until(() => getState() === 'succeeded' || getState() === 'failed', 5_000);
    return [getState(), this.starts[0]];
  }
}

function app(seconds: number, more: ServiceSpecInput = {}, convertsData = true): ServiceSpec {
  const spec = shop('app', `app:${seconds}`, more);
  return { ...spec, labels: { ...spec.labels, [CONVERTS_DATA_LABEL]: String(convertsData) } };
}

async function start(t: TestContext, first = app(1)): Promise<ConvertingWorld> {
  const world = new ConvertingWorld();
  await world.createCluster();
  await world.addNode('n1');
  await world.changeLeader();
  t.after(() => world.stopLeader());
  await world.deploy([first]);
  await world.pass(MINUTE);
  return world;
}

test('first start: a conversion of 40 minutes finishes, and later tasks of that version get no such time', async (t) => {
  const world = await start(t);
  assert.deepEqual(await world.upgrade(app(2400)), ['succeeded', 'running after 2400 s']);
  const changed = app(2400, { task_template: { container_spec: { env: ['A=1'] } } });
  assert.deepEqual(await world.upgrade(changed), ['failed', 'failed after 15 s']);
});

test('first start: a requested rollback neither takes the time away, nor fails the deploy for a lack of progress', async (t) => {
  const rollsBack = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
  const world = await start(t, app(1, rollsBack));
  assert.deepEqual(await world.upgrade(app(40, rollsBack)), ['succeeded', 'running after 40 s']);
  assert.deepEqual(await world.upgrade(app(1200), true), ['succeeded', 'running after 1200 s']);
});

test('first start: without a store, only a requested rollback takes the time away', async (t) => {
  const mounts = [{ type: 'volume', source: 'shop_uploads', target: '/uploads' } as const];
  const site = (seconds: number, more: ServiceSpecInput = {}): ServiceSpec =>
    shop('app', `app:${seconds}`, {
      task_template: { container_spec: { mounts } },
      backup_opt_out: { stack: true },
      ...more,
    });
  const rollsBack = { update_config: { parallelism: 1, failure_action: 'rollback' } } as const;
  const world = await start(t, site(1));
  assert.deepEqual(await world.upgrade(site(40, rollsBack)), ['failed', 'failed after 15 s']);
  await world.pass(MINUTE);
  assert.deepEqual(await world.upgrade(site(41), true), ['failed', 'failed after 15 s']);
  await world.pass(MINUTE);
  assert.deepEqual(await world.upgrade(site(42)), ['succeeded', 'running after 42 s']);
});

test('first start: a task that hangs fails after an hour', async (t) => {
  const world = await start(t);
  assert.deepEqual(await world.upgrade(app(9999)), ['failed', 'failed after 3600 s']);
});

test('first start: replicas that all stop first get the time', async (t) => {
  const together = { mode: { replicated: { replicas: 2 } }, update_config: { parallelism: 2 } };
  const world = await start(t, app(1, together));
  assert.deepEqual(await world.upgrade(app(40, together)), ['succeeded', 'running after 40 s']);
});

const WITHOUT_TIME: Record<string, { more?: ServiceSpecInput; converts?: false }> = {
  'another replica serves': { more: { mode: { replicated: { replicas: 2 } } } },
  'the old task serves': { more: { update_config: { parallelism: 1, order: 'start_first' } } },
  'the service converts no data': { converts: false },
};
for (const [name, { more, converts }] of Object.entries(WITHOUT_TIME))
  test(`first start: the check counts as usual if ${name}`, async (t) => {
    const world = await start(t, app(1, more, converts));
    assert.deepEqual(await world.upgrade(app(40, more, converts)), ['failed', 'failed after 15 s']);
  });

test('first start: the status names the wait and its end, and after 15 minutes as a problem', async (t) => {
  const world = await start(t);
  await world.begin([app(9999)]);
  const wait = /app\.1 has not been healthy yet\. It may be converting data, so it gets up to 60 minutes/;
  const readStatus = async (minutes: number) => {
    await world.pass(minutes * MINUTE);
    const { troubles, ...rest } = await world.api().getHealth({}, call);
    return { troubles, rest: JSON.stringify(rest) };
  };
  const early = await readStatus(5);
  assert.deepEqual(early.troubles, []);
  assert.match(early.rest, wait);
  assert.match(early.rest, /swarm service stop app/);
  const [trouble] = (await readStatus(15)).troubles;
  assert.match(trouble?.problems[0]?.text ?? '', wait);
  assert.match(trouble?.advice ?? '', /"swarm service stop app" to stop waiting$/);
});
