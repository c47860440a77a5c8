// Tier: promises
/** A routed task that opens its port, from the deploy to the records of its node. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { buildTargetRecords } from '../../../manager/cluster/sessions/networks/route-records.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { listReadinessWarnings } from '../../../model/warnings/readiness.js';
import { Rollout, type Setup } from './rollout.js';

const web = (update_config: object = {}, ports = [8080]): Setup => ({
  service: {
    'x-route': ports.map((port) => ({ host: `p${port}.example.com`, port, tls: 'none' })),
    deploy: { update_config },
  },
});

async function site() {
  const rollout = await Rollout.found();
  const { cluster } = rollout;
  const host = cluster.hosts[0] ?? assert.fail('no host');
  const tasks = () => [...cluster.view.tasks.values()].filter(isDesiredToRun);
  const routed = (): string[] =>
    tasks().flatMap((task) => buildTargetRecords(task, cluster.view).map(() => task.spec.container_spec.image));
  return { rollout, host, checks: host.checks, routed, warnings: () => listReadinessWarnings(tasks(), true).join() };
}

test('ports: the old task keeps the route until the new port accepts', async () => {
  const { rollout, checks, routed } = await site();
  const setup = web({ order: 'start-first' });
  await rollout.deploy('app:1', setup);
  checks.accepts = () => false;
  const seen: string[][] = [];
  rollout.clock.after(25_000, () => {
    seen.push(routed());
    checks.accepts = () => true;
    rollout.clock.after(250, () => seen.push(routed()));
  });
  assert.equal(await rollout.deploy('app:2', setup), 'succeeded');
  assert.deepEqual([...seen, routed()], [['app:1'], ['app:1', 'app:2'], ['app:2']]);
});

for (const [failure_action, update] of [
  ['pause', 'paused'],
  ['rollback', 'rollback_completed'],
]) {
  test(`ports: a port that never opens fails the deploy, and the old version serves (${failure_action})`, async () => {
    const { rollout, checks, routed } = await site();
    const setup = web({ order: 'start-first', failure_action });
    await rollout.deploy('app:1', setup);
    checks.accepts = () => false;
    assert.equal(await rollout.deploy('app:2', setup), 'failed');
    await rollout.pass(5_000);
    assert.deepEqual([rollout.update, routed(), rollout.images], [update, ['app:1'], ['app:1']]);
    const revisions = JSON.stringify([...rollout.cluster.view.stackRevisions.values()]);
    for (const text of [revisions, await rollout.troubles()])
      assert.match(text, /routed port 8080 accepts no connections: the task listens on 80/);
  });
}

test('ports: peers reach a task that waits, which outlasts its deploy and a restart of the daemon', async () => {
  const { rollout, host, checks, routed, warnings } = await site();
  checks.accepts = () => false;
  checks.listeners = () => [{ host: '127.0.0.1', port: 8080 }];
  rollout.clock.after(2_000, () => (rollout.failedRequests = 0));
  assert.equal(await rollout.deploy('app:1', web()), 'failed');
  assert.equal(rollout.failedRequests, 0);
  host.kill();
  await rollout.pass(1_000);
  host.start();
  await rollout.pass(5_000);
  assert.match(warnings(), /web\.1: routed port 8080 .* only on 127\.0\.0\.1, and must listen on 0\.0\.0\.0/);
  assert.match(await rollout.troubles(), /routed port 8080/);
  assert.deepEqual(routed(), []);
  checks.accepts = () => true;
  await rollout.pass(1_000);
  assert.deepEqual([routed(), warnings(), host.engine.containers.length], [['app:1'], '', 1]);
});

test('ports: a dead route is named, and does not take down the others', async () => {
  const { rollout, checks, routed, warnings } = await site();
  checks.accepts = ({ port }) => port === 80;
  assert.equal(await rollout.deploy('app:1', web({}, [80, 9000])), 'succeeded');
  assert.deepEqual(routed(), ['app:1']);
  assert.match(warnings(), /routed port 9000/);
  checks.accepts = () => true;
  await rollout.pass(1_000);
  assert.equal(warnings(), '');
});

test('ports: a further route withdraws no running task', async () => {
  const { rollout, host, checks, routed } = await site();
  await rollout.deploy('app:1', web());
  checks.accepts = () => false;
  assert.equal(await rollout.deploy('app:1', web({}, [8080, 9000])), 'succeeded');
  assert.deepEqual([routed(), host.engine.containers.length], [['app:1'], 1]);
});

test('ports: a single task with data does not wait for its health interval, in a deploy or after a crash', async () => {
  const { rollout, host, checks, routed } = await site();
  const setup = {
    service: { ...web().service, volumes: ['/srv:/srv'], healthcheck: { test: 'check', interval: '30s' } },
  };
  await rollout.deploy('app:1', setup);
  await rollout.pass(40_000);
  /** Opens the port later, and returns who has the route just before and after that. */
  const opening = (after: number): string[][] => {
    const seen: string[][] = [];
    checks.accepts = () => false;
    rollout.clock.after(after, () => {
      seen.push(routed());
      checks.accepts = () => true;
      rollout.clock.after(250, () => seen.push(routed()));
    });
    return seen;
  };
  const inDeploy = opening(8_000);
  assert.equal(await rollout.deploy('app:2', setup, { is: 'crashes', after: 20_000 }), 'succeeded');
  assert.deepEqual(inDeploy, [[], ['app:2']]);
  // It crashes before its engine's first check, so the earlier version returns, as without quick checks.
  const afterCrash = opening(20_000);
  await rollout.pass(21_000);
  assert.deepEqual([afterCrash, host.engine.containers.length], [[[], ['app:1']], 3]);
});
