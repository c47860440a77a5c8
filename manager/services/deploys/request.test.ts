import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../../proto/objects.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { getRegistryLogin, withLogin } from './stack.js';

const ATOMIC = { rollback_on_failure: true };

test('of two deploys that were planned on the same state, one wins', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  const [a, b] = [world.request([shop('web', 'web:a')]), world.request([shop('web', 'web:b')])];
  const [won, lost] = [world.stacks.deploy(a, 'ann'), world.stacks.deploy(b, 'bob')];
  await assert.rejects(lost, { code: 'DEPLOY_OVERTAKEN', message: /came first: revision 2 by ann\./ });
  await world.finish();
  assert.deepEqual([(await won)?.number, world.serving], [2, ['web:a']]);
  assert.equal((await world.stacks.deploy(a))?.number, 2, 'a repeated request');
  assert.equal(world.revisions.length, 2);
});

test('what the leader does for a dead command refuses no later deploy', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await world.begin([shop('web', 'web:bad')], ATOMIC);
  const planned = world.request([shop('web', 'web:3')]);
  await world.finish();
  await world.stacks.deploy(planned);
  await world.finish();
  assert.deepEqual([world.history.at(-1), world.serving], ['4 deployed succeeded', ['web:3']]);
});

test('a deploy that returns to the present state supersedes one that has not begun', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await world.stopLeader();
  await world.begin([shop('web', 'web:2')]);
  await world.begin([shop('web', 'web:1')]);
  await world.changeLeader();
  await world.finish();
  assert.deepEqual(
    [world.history.slice(1), world.images],
    [['2 deployed superseded', '3 deployed succeeded'], ['web:1']],
  );
});

test('a change by hand since the plan refuses the deploy', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  const { id, version } = world.named('web');
  await world.setService(id, { mode: { replicated: { replicas: 5 } } });
  const services = [
    { spec: shop('web', 'web:2'), version: version.index, keeps_replicas: false, forces: false, run_skipped: false },
  ];
  await assert.rejects(world.begin([], { services }), { code: 'OUT_OF_DATE' });
});

test('a deploy that changes nothing stores no revision, but new logins, and joins one that is under way', async () => {
  const world = await DeployWorld.start();
  const [web, job] = [shop('web', 'web:1'), shop('job', 'job:1', { mode: { replicated_job: {} } })];
  await world.begin([web, job]);
  await world.tick();
  assert.equal((await world.begin([web, job]))?.number, 1);
  await world.finish();
  assert.equal(await world.begin([withLogin(web, 'new'), withLogin(job, 'new')]), null);
  assert.deepEqual([getRegistryLogin(world.named('web').spec), getRegistryLogin(world.named('job').spec)], ['new', '']);
  assert.deepEqual(world.history, ['1 deployed succeeded']);
  await world.deploy([], {
    services: [{ spec: job, version: 0, keeps_replicas: false, forces: true, run_skipped: false }],
  });
  assert.equal(world.tasks(world.named('job').id).length, 2);
});

test('a stack from before its history, or one that was changed by hand, is what a rollback returns to', async () => {
  const world = await DeployWorld.start();
  await world.services.create({ spec: shop('web', 'web:1') });
  await world.pass(10_000);
  await world.deploy([shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual(world.history, ['1 found succeeded', '2 deployed failed', '3 rolled_back to 1 succeeded']);
  await world.setService(world.named('web').id, shop('web', 'web:fix'));
  await world.pass(20_000);
  await world.deploy([shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual(world.history.slice(3), ['4 found succeeded', '5 deployed failed', '6 rolled_back to 4 succeeded']);
  assert.deepEqual(world.serving, ['web:fix']);
});

test('what a failed deploy has left is no state to return to, unless it has come to run as a whole', async () => {
  const world = await DeployWorld.start();
  const careful = { update_config: { failure_action: 'rollback' } } as const;
  await world.deploy([shop('db', 'db:1'), shop('web', 'web:1', careful)]);
  await world.deploy([shop('db', 'db:2'), shop('web', 'web:bad', careful)]);
  await world.deploy([shop('db', 'db:3'), shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual([world.history.at(-1), world.serving], ['4 rolled_back to 1 succeeded', ['db:1', 'web:1']]);

  await world.deploy([shop('db', 'db:huge'), shop('web', 'web:5')], { timeout: 10e9 });
  world.fitsNode = () => true;
  await world.pass(20_000);
  await world.deploy([shop('db', 'db:huge'), shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual(world.history.slice(4, 6), ['5 deployed failed', '6 found succeeded']);
  assert.deepEqual(world.serving, ['db:huge', 'web:5']);
});

test('a stack that never succeeded returns to what it was, and keeps its services', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('db', 'db:1'), shop('web', 'a:bad')]);
  await world.deploy([shop('db', 'db:2'), shop('web', 'b:bad')], ATOMIC);
  assert.deepEqual(world.images, ['a:bad', 'db:1']);
});

test('a stack that was removed a moment ago is no state to return to', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  await world.removeService(world.named('web').id);
  await world.deploy([shop('web', 'web:bad')], ATOMIC);
  assert.deepEqual([world.history, world.images], [['2 deployed failed', '3 rolled_back to 0 succeeded'], []]);
});

test('bad requests are refused before anything is stored', async () => {
  const world = await DeployWorld.start();
  await world.deploy([shop('web', 'web:1')]);
  const web = shop('web', 'web:2');
  const secrets = [{ secret_id: 'gone', secret_name: 'key', file: { name: 'key' } }];
  const env = Array.from({ length: 5 }, (_, i) => `V${i}=${'x'.repeat(20_000)}`);
  const large = Array.from({ length: 5 }, (_, i) =>
    shop(`s${i}`, 'a:1', { task_template: { container_spec: { env } } }),
  );
  for (const [request, code] of [
    [world.request([web], { stack: '' }), 'MISSING_FIELD'],
    [world.request([web], { id: '' }), 'MISSING_FIELD'],
    [world.request([web], { timeout: -1 }), 'INVALID_FIELD'],
    [world.request([web, web]), 'INVALID_FIELD'],
    [world.request([makeServiceSpec({ ...web, labels: {} })]), 'INVALID_FIELD'],
    [world.request([web], { restores: 7 }), 'INVALID_FIELD'],
    [world.request([web], { restores: 1, ...ATOMIC }), 'INVALID_FIELD'],
    [world.request([shop('web', 'web:2', { mode: { global: {} } })]), 'MODE_CHANGE'],
    [world.request([shop('web', 'web:2', { task_template: { container_spec: { secrets } } })]), 'INVALID_SPEC'],
    [world.request(large), 'STACK_TOO_LARGE'],
  ] as const) {
    await assert.rejects(world.stacks.deploy(request), { code });
  }
  assert.deepEqual(world.history, ['1 deployed succeeded']);
});
