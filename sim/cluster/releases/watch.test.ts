// Tier: promises
/** A deploy ends on the evidence of quick checks, and the leader watches on. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { STACK } from '../edits/shop.js';
import { KINDS, SETUPS } from './kinds.js';
import { Rollout, type Setup } from './rollout.js';

/** After the deploy's end, but while the update is still watched. */
const LATE = KINDS['crashes after 20 s'];
const GOES_BACK = SETUPS['failure_action: rollback'];
/** In virtual time. */
const COMMIT_MS_MAX = 20;

async function running(setup: Setup, managers = 1): Promise<Rollout> {
  const rollout = await Rollout.found(managers);
  await rollout.deploy('app:1', setup);
  await rollout.pass(40_000);
  rollout.failedRequests = 0;
  return rollout;
}

for (const [name, update] of [
  ['start-first', 'updating'],
  ['stop-first', 'updating'],
  ['default interval', 'updating'],
  ['x-ready', 'updating'],
  ['monitor: 20s', 'completed'],
  ['--rollback-on-failure', 'completed'],
] as const) {
  test(`watch: with ${name}, a good deploy ends while its update is ${update}`, async () => {
    const rollout = await running(SETUPS[name]);
    assert.equal(await rollout.deploy('app:2', SETUPS[name]), 'succeeded');
    assert.deepEqual([rollout.update, rollout.images], [update, ['app:2', 'app:2']]);
    await rollout.pass(40_000);
    assert.deepEqual([rollout.update, rollout.history[1], rollout.failedRequests], ['completed', 'succeeded', 0]);
  });
}

test('watch: a deploy ends with the exit of its last old task', async () => {
  const { service } = SETUPS['start-first'];
  const setup = { service: { ...service, deploy: { update_config: { order: 'start-first' } } } };
  const rollout = await running(setup);
  assert.equal(await rollout.deploy('app:2', setup), 'succeeded');
  const { tasks, stackRevisions } = rollout.cluster.view;
  const old = must(
    [...tasks.values()].find(({ status }) => status.state === 'shutdown'),
    'the old task',
  );
  const endedAt = must(stackRevisions.byStack(STACK)[1], 'the revision').ended_at;
  assert.ok(parseTime(endedAt) - parseTime(old.updated_at) < COMMIT_MS_MAX, `${old.updated_at}, ${endedAt}`);
});

test('watch: if a node can run no quick check, the deploy waits for the engine', async () => {
  const rollout = await running(GOES_BACK);
  for (const { checks } of rollout.cluster.hosts)
    checks.answer = () => ({ summary: 'its command cannot run', output: '' });
  assert.equal(await rollout.deploy('app:2', GOES_BACK), 'succeeded');
  assert.deepEqual([rollout.update, rollout.images, rollout.failedRequests], ['completed', ['app:2', 'app:2'], 0]);
});

test('watch: a first deploy fails if its tasks break in their first 5 s', async () => {
  const rollout = await Rollout.found();
  assert.equal(await rollout.deploy('app:1', GOES_BACK, KINDS['crashes after 4 s']), 'failed');
});

test('watch: a new leader rolls a late failure back', async () => {
  const rollout = await running(GOES_BACK, 3);
  assert.equal(await rollout.deploy('app:2', GOES_BACK, LATE), 'succeeded');
  const { leader } = rollout.cluster;
  leader?.kill();
  await rollout.pass(4_000);
  leader?.start();
  await rollout.pass(40_000);
  assert.notEqual(rollout.cluster.leader, leader);
  assert.deepEqual([...rollout.images, ...rollout.history], ['app:1', 'app:1', 'succeeded', 'failed']);
});

test('watch: with --rollback-on-failure, a new leader rolls back what crashes after the command has ended', async () => {
  const setup = { service: { deploy: { replicas: 2 } }, rollbackOnFailure: true };
  const rollout = await running(setup, 3);
  assert.equal(await rollout.deploy('app:2', setup, KINDS['crashes after 13 s']), 'succeeded');
  const { leader } = rollout.cluster;
  leader?.kill();
  await rollout.pass(4_000);
  leader?.start();
  await rollout.pass(90_000);
  assert.deepEqual([...rollout.images, ...rollout.history], ['app:1', 'app:1', 'succeeded', 'faulty', 'succeeded']);
  assert.match(await rollout.troubles(), /was rolled back/);
});

test('watch: a bad deploy during the watch returns to the watched version', async () => {
  const rollout = await running(GOES_BACK);
  await rollout.deploy('app:2', GOES_BACK);
  await rollout.deploy('app:3', GOES_BACK, KINDS['crashes at once']);
  assert.deepEqual([...rollout.images, ...rollout.history], ['app:2', 'app:2', 'succeeded', 'succeeded', 'failed']);
});

test('watch: the next deploy waits for it, and so does not return to a version that breaks late', async () => {
  const rollout = await running(GOES_BACK);
  await rollout.deploy('app:2', GOES_BACK, LATE);
  await rollout.deploy('app:3', GOES_BACK, KINDS['crashes at once']);
  await rollout.pass(40_000);
  assert.deepEqual([...rollout.images, ...rollout.history], ['app:1', 'app:1', 'succeeded', 'failed', 'failed']);
});

test('watch: it outlasts a deploy that only scales the service, and both revisions fail', async () => {
  const scaled = (replicas: number): Setup => ({
    service: { ...GOES_BACK.service, deploy: { replicas, update_config: { failure_action: 'rollback' } } },
  });
  const rollout = await running(scaled(1));
  assert.equal(await rollout.deploy('app:2', scaled(1), LATE), 'succeeded');
  assert.equal(await rollout.deploy('app:2', scaled(2), LATE), 'succeeded');
  await rollout.pass(40_000);
  assert.deepEqual([...rollout.images, ...rollout.history], ['app:1', 'app:1', 'succeeded', 'failed', 'failed']);
});

test('watch: a second batch without room stops no old task during the trial', async () => {
  const resources = { reservations: { memory: '1200M' } }; // three fit
  const deploy = { replicas: 2, resources, update_config: { order: 'start-first' } };
  const setup = { service: { ...GOES_BACK.service, deploy } };
  const rollout = await running(setup);
  const old = rollout.running;
  assert.equal(await rollout.deploy('app:2', setup, KINDS['crashes after 8 s']), 'failed');
  await rollout.pass(20_000);
  assert.deepEqual(
    rollout.running.map(({ id }) => id),
    old.map(({ id }) => id),
  );
  assert.equal(await rollout.deploy('app:3', setup), 'succeeded');
});

test('watch: what a plan advises against a slow first check shortens the deploy, on an engine without start intervals', async () => {
  const measureSeconds = async (checks: object): Promise<number> => {
    const setup = { service: { ...SETUPS['default interval'].service, ...checks } };
    const rollout = await running(setup);
    const began = rollout.clock.now();
    assert.deepEqual([await rollout.deploy('app:2', setup), rollout.failedRequests], ['succeeded', 0]);
    return (rollout.clock.now() - began) / 1000;
  };
  assert.ok((await measureSeconds({})) > 60);
  assert.ok((await measureSeconds({ healthcheck: { test: 'check', start_period: '30s', start_interval: '1s' } })) < 20);
  assert.ok((await measureSeconds({ healthcheck: { disable: true }, 'x-ready': { path: '/', port: 80 } })) < 20);
});
