/** Services whose task is done when it exits with 0, as with `restart: "no"`, in virtual time. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { DeployWorld, shop } from '../../testing/deploys.js';

const ONCE = { task_template: { restart_policy: { condition: 'on_failure' } } } satisfies ServiceSpecInput;
const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal, author: 'ana' };

/** Tasks of the image "setup" exit with 0 as soon as they run. */
class OnceWorld extends DeployWorld {
  runs = 0;

  override async tick(ms?: number): Promise<void> {
    for (const task of [...this.store.view.tasks.values()]) {
      if (task.status.state !== 'running' || !task.spec.container_spec.image.startsWith('setup')) continue;
      this.runs++;
      await this.report(task, 'complete');
    }
    await super.tick(ms);
  }
  async problems(): Promise<string[]> {
    const { troubles } = await this.api().getHealth({}, call);
    return troubles.flatMap(({ problems }) => problems.map(({ text }) => text));
  }
}

async function start(t: TestContext): Promise<OnceWorld> {
  const world = new OnceWorld();
  await world.createCluster();
  await world.addNode('n1');
  await world.changeLeader();
  t.after(() => world.stopLeader());
  return world;
}

for (const mode of [{ replicated: { replicas: 1 } }, { global: {} }]) {
  test(`run once, ${Object.keys(mode).join()}: the deploy succeeds, and only a change runs it again`, async (t) => {
    const w = await start(t);
    for (const [image, web, runs] of [
      ['setup:1', 'web:1', 1],
      ['setup:1', 'web:2', 1],
      ['setup:2', 'web:2', 2],
    ] as const) {
      await w.deploy([shop('setup', image, { ...ONCE, mode }), shop('web', web)]);
      await w.pass(60_000);
      assert.deepEqual([w.revisions.at(-1)?.state, w.runs, await w.problems()], ['succeeded', runs, []]);
    }
  });
}

test('run once: the loss of its node repeats nothing, is no problem of the service, and delays no deploy', async (t) => {
  const w = await start(t);
  const setup = shop('setup', 'setup:1', ONCE);
  await w.deploy([setup]);
  await w.addNode('n2');
  await w.setNode('n1', { status: { state: 'down', down_since: formatRfc3339(w.clock.now()) } });
  await w.deploy([setup, shop('web', 'web:1')]);
  await w.pass(600_000);
  assert.deepEqual([w.revisions.at(-1)?.state, w.runs], ['succeeded', 1]);
  assert.doesNotMatch((await w.problems()).join(), /setup/);
});

test('run once: a task from before the policy stays, and is still replaced if it fails or loses its node', async (t) => {
  const w = await start(t);
  const ids = (): string[] => w.wanted(w.named('web').id).map(({ id }) => id);
  await w.deploy([shop('web', 'web:1')]);
  const before = ids();
  await w.deploy([shop('web', 'web:1', ONCE)]);
  assert.deepEqual([w.revisions.at(-1)?.state, ids()], ['succeeded', before]);
  await w.report(w.wanted(w.named('web').id)[0]!, 'failed');
  await w.pass(30_000);
  assert.deepEqual(w.serving, ['web:1']);
  await w.addNode('n2');
  await w.setNode('n1', { status: { state: 'down' } });
  await w.pass(30_000);
  const [moved] = w.wanted(w.named('web').id);
  assert.deepEqual([moved?.node_id, moved?.status.state], ['n2', 'running']);
});

test('run once: the policy ends a loop that began before it', async (t) => {
  const w = await start(t);
  await w.deploy([shop('setup', 'setup:1')]);
  assert.equal(w.revisions.at(-1)?.state, 'failed');
  await w.deploy([shop('setup', 'setup:1', ONCE)]);
  await w.pass(30_000);
  const { runs } = w;
  await w.pass(120_000);
  assert.deepEqual([w.revisions.at(-1)?.state, w.runs, await w.problems()], ['succeeded', runs, []]);
});
