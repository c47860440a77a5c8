import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { buildServiceRestoration } from '../../rules/specs/service-writes.js';
import { World } from '../../testing/orchestrator.js';

const image = (name: string) => ({ task_template: { container_spec: { image: name } } });
const migration = (name: string): ServiceSpecInput => ({
  mode: { replicated_job: {} },
  task_template: { container_spec: { image: name }, restart_policy: { condition: 'none' } },
});
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const running = (w: World): string[] =>
  w.wanted('web').map(({ spec, status }) => `${spec.container_spec.image} ${status.state}`);

/** Version 1 of a shop runs. Migrations named "bad" fail. */
async function shop(web: ServiceSpecInput = replicas(2)): Promise<World> {
  const w = new World();
  await w.createCluster();
  await w.addNode('n1');
  w.fails = ({ spec }) => spec.container_spec.image.startsWith('bad');
  await w.addService('migrate', migration('m1'));
  const depends_on = [{ service: 'migrate', condition: 'completed' as const, required: true }];
  await w.addService('web', { ...image('v1'), depends_on, ...web });
  await w.settle();
  return w;
}
async function failToMigrate(w: World): Promise<void> {
  await w.setService('migrate', migration('bad2'));
  await w.setService('web', image('v2'));
  await w.settle();
}

test('after a failed migration, the old version heals and scales', async () => {
  const w = await shop();
  await failToMigrate(w);
  assert.match(w.service('web').update_status?.message ?? '', /migrate to be completed \(it has failed\)$/);
  for (const task of w.wanted('web')) await w.report(task, 'failed');
  await w.settle();
  assert.deepEqual(running(w), ['v1 running', 'v1 running']);
  await w.setService('web', replicas(3));
  await w.settle();
  assert.deepEqual(running(w), ['v1 running', 'v1 running', 'v1 running']);
  await w.setService('migrate', migration('m3'));
  await w.settle();
  assert.deepEqual(running(w), ['v2 running', 'v2 running', 'v2 running']);
  assert.equal(w.service('web').update_status?.state, 'completed');
});

test('a task that fails before the leader has seen the new version returns as the old one', async () => {
  const w = await shop(replicas(1));
  await w.setService('migrate', migration('bad2'));
  await w.setService('web', image('v2'));
  await w.report(w.wanted('web')[0]!, 'failed');
  await w.settle();
  assert.deepEqual(running(w), ['v1 running']);
});

test('the old version leaves a drained node and a lost one while the new one waits', async () => {
  const w = await shop();
  await failToMigrate(w);
  await w.addNode('n2');
  await w.setNode('n1', { spec: { availability: 'drain' } });
  await w.settle();
  await w.addNode('n3');
  await w.setNode('n2', { status: { state: 'down' } });
  await w.settle();
  assert.deepEqual(running(w), ['v1 running', 'v1 running']);
  assert.deepEqual(new Set(w.wanted('web').map(({ node_id }) => node_id)), new Set(['n3']));
});

test('a new node gets the old version of a global service', async () => {
  const w = await shop({ mode: { global: {} } });
  await failToMigrate(w);
  await w.addNode('n2');
  await w.settle();
  assert.deepEqual(running(w), ['v1 running', 'v1 running']);
});

test('the old version starts again from its revision when none of its tasks is left', async () => {
  const w = await shop();
  await failToMigrate(w);
  await w.setService('web', replicas(0));
  await w.settle();
  await w.write(...w.tasks('web').map((object) => ({ action: 'remove' as const, kind: 'task' as const, object })));
  await w.setService('web', replicas(1));
  await w.settle();
  assert.deepEqual(running(w), ['v1 running']);
});

test('a service that was scaled to 0 for a migration does not start its old version', async () => {
  const w = await shop();
  await w.setService('web', replicas(0));
  await w.settle();
  await w.setService('migrate', migration('bad2'));
  await w.setService('web', { ...image('v2'), ...replicas(1) });
  await w.settle();
  assert.deepEqual(running(w), ['v2 new']);
});

test('the old version heals with the present login', async () => {
  const w = await shop(replicas(1));
  await w.setService('migrate', migration('bad2'));
  await w.setService('web', {
    task_template: { container_spec: { image: 'v2', pull_options: { registry_auth: 'e30=' } } },
  });
  await w.settle();
  await w.report(w.wanted('web')[0]!, 'failed');
  await w.settle();
  assert.deepEqual(running(w), ['v1 running']);
  assert.equal(w.wanted('web')[0]?.spec.container_spec.pull_options?.registry_auth, 'e30=');
});

test('new slots of a paused update get the last good version', async () => {
  const w = await shop();
  await w.setService('web', image('bad'));
  await w.settle();
  assert.equal(w.service('web').update_status?.state, 'paused');
  await w.write({
    action: 'update',
    kind: 'service',
    object: { ...w.service('web'), spec: { ...w.service('web').spec, ...replicas(3) } },
  });
  await w.decide();
  assert.equal(w.wanted('web').find(({ slot }) => slot === 3)?.spec.container_spec.image, 'v1');
});

test('the rollback of a migration does not let the new code start', async () => {
  const w = await shop();
  await failToMigrate(w);
  await w.rollBack('migrate');
  await w.settle();
  assert.equal(w.tasks('migrate').at(-1)?.status.state, 'complete');
  assert.deepEqual(running(w), ['v1 running', 'v1 running']);
  assert.match(w.service('web').update_status?.message ?? '', /waits for service migrate .*rolled back/);

  await w.setService('web', { labels: { note: 'x' } });
  await w.setService('migrate', { labels: { note: 'x' } });
  await w.settle();
  await w.setService('web', replicas(1));
  await w.settle();
  assert.deepEqual(running(w), ['v1 running']);

  await w.setService('migrate', migration('m3'));
  await w.settle();
  assert.deepEqual(running(w), ['v2 running']);
});

test('a version that is deployed after the rollback of its dependency starts', async () => {
  const w = await shop(replicas(1));
  await failToMigrate(w);
  await w.rollBack('migrate');
  await w.setService('web', image('v3'));
  await w.settle();
  assert.deepEqual(running(w), ['v3 running']);
});

test('a second rollback, to the version that has never run, waits like an update', async () => {
  const w = await shop(replicas(1));
  await failToMigrate(w);
  await w.rollBack('web');
  await w.settle();
  await w.rollBack('web');
  await w.settle();
  assert.equal(w.service('web').spec.task_template.container_spec.image, 'v2');
  assert.deepEqual(running(w), ['v1 running']);
});

test('a job that is restored without a run stops its failed run, and counts as completed', async () => {
  const w = await shop(replicas(1));
  const earlier = w.service('migrate').spec;
  w.completes = () => false;
  await w.setService('migrate', migration('m2'));
  await w.settle();
  await w.store.update((view) =>
    buildServiceRestoration({ view, now: w.clock.now() }, w.service('migrate'), earlier, { skipsRun: true }),
  );
  await w.settle();
  const images = w.tasks('migrate').map(({ spec }) => spec.container_spec.image);
  assert.deepEqual([images, w.wanted('migrate')], [['m1', 'm2'], []]);
  await w.setService('web', image('v3'));
  await w.settle();
  assert.deepEqual(running(w), ['v3 running']);
});

test('a version that is deployed a second time waits for its migration again', async () => {
  const w = await shop(replicas(1));
  await w.setService('web', image('v2'));
  await w.settle();
  await w.rollBack('web');
  await w.settle();
  await failToMigrate(w);
  assert.deepEqual(running(w), ['v1 running']);
});

test('after both have gone back, a rollback to the new code still waits for its migration', async () => {
  const w = await shop(replicas(1));
  await failToMigrate(w);
  for (const name of ['migrate', 'web', 'web']) {
    await w.rollBack(name);
    await w.settle();
  }
  assert.equal(w.service('web').spec.task_template.container_spec.image, 'v2');
  assert.deepEqual(running(w), ['v1 running']);
});

test('a slot that has had several earlier versions settles on one of them', async () => {
  const w = await shop(replicas(1));
  await w.setService('web', image('v1b'));
  await w.settle();
  await failToMigrate(w);
  await w.report(w.wanted('web')[0]!, 'failed');
  await w.settle();
  assert.deepEqual(running(w), ['v1b running']);
});

test('the rollback of a running dependency does not hold a service that was changed apart from it', async () => {
  const w = await shop(replicas(1));
  await w.setService('web', image('bad'));
  await w.settle();
  await w.addService('proxy', { depends_on: [{ service: 'web', condition: 'healthy', required: true }] });
  await w.rollBack('web');
  await w.settle();
  assert.equal(w.wanted('proxy')[0]?.status.state, 'running');
});

test('the last good version heals after a failed rollback to a version that never ran', async () => {
  const w = await shop(replicas(1));
  const broken = makeServiceSpec({ ...w.service('web').spec, ...image('bad') });
  await w.store.update((view) => buildServiceRestoration({ view, now: w.clock.now() }, w.service('web'), broken, {}));
  await w.settle();
  assert.deepEqual([w.service('web').update_status?.state, running(w)], ['rollback_paused', ['v1 running']]);
});
