import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import type { ServiceSpecInput } from '../../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Task, TaskStatus } from '../../../../proto/types.js';
import { findTasksToReap, toSlotRef } from '../../../services/orchestrator/reap.js';
import { rest } from '../../../testing/canary.js';
import { World } from '../../../testing/orchestrator.js';
import { DependencyWaits } from './dependency-waits.js';

const needs = (service: string, required = true) => ({ service, condition: 'healthy' as const, required });
const runs = (image: string) => ({ task_template: { container_spec: { image } } });
const ROUTE = { host: 'shop.example.com', port: 80 };

/** web needs api, which needs db. */
async function shop(specs: Partial<Record<'db' | 'api' | 'web', ServiceSpecInput>> = {}) {
  const w = new World();
  const { view } = w.store;
  await w.createCluster();
  await w.addNode('n1');
  await w.addNetwork('ingress');
  const waits = new DependencyWaits(view);
  w.store.watch(({ events }) => void waits.applyEvents(events));
  await w.addService('db', { ...runs('v1'), ...specs.db });
  await w.settle();
  await w.addService('api', { ...runs('v1'), depends_on: [needs('db')], ...specs.api });
  await w.addService('web', { ...runs('v1'), depends_on: [needs('api')], routes: [ROUTE], ...specs.web });
  await w.settle();
  await w.clock.advance(MINUTE);
  const awaited = (): string[] => {
    assert.deepEqual(waits.listAwaitedServices('web'), new DependencyWaits(view).listAwaitedServices('web'));
    return waits.listAwaitedServices('web');
  };
  const report = (task: Task, status: Partial<TaskStatus>) =>
    w.write({ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, ...status } } });
  /** Runs everything but the last step of the service's start. */
  const startSlowly = async (id: string): Promise<void> => {
    const isFree = (task: Task): boolean => task.service_id !== id || task.status.state !== 'starting';
    while ((await w.decide()).changed || (await w.work(1, isFree)));
  };
  const stop = (task: Task) =>
    w.write({ action: 'update', kind: 'task', object: { ...task, desired_state: 'shutdown' } });
  const interim = (): string[] =>
    w.tasks('db').flatMap((task) => (waits.listSitesUsing(task).includes('web') ? task.status.state : []));
  return { w, awaited, report, startSlowly, stop, interim };
}

test('a site waits from the order to stop an indirect dependency until its successor serves', async () => {
  const { w, awaited, startSlowly, interim } = await shop();
  assert.deepEqual(awaited(), []);
  w.stops = () => false;
  await w.setService('db', runs('v2'));
  await rest(w);
  assert.deepEqual([awaited(), interim()], [['db'], ['running']]);
  w.stops = () => true;
  await startSlowly('db');
  assert.deepEqual([awaited(), interim()], [['db'], ['starting']]);
  await rest(w);
  assert.deepEqual([awaited(), interim()], [[], []]);
});

for (const [name, specs] of [
  ['an optional dependency', { api: { depends_on: [needs('db', false)] } }],
  ['a route with hold=false', { web: { routes: [{ ...ROUTE, hold_off: true }] } }],
  ['a dependency with another replica', { db: { mode: { replicated: { replicas: 2 } } } }],
] as [string, Parameters<typeof shop>[0]][])
  test(`nothing waits with ${name}`, async () => {
    const { w, awaited, startSlowly } = await shop(specs);
    await w.setService('db', runs('v2'));
    await startSlowly('db');
    assert.ok(w.tasks('db').some(({ status }) => status.state === 'starting'));
    assert.deepEqual(awaited(), []);
  });

test('nothing waits after a crash, or for a service that a user has stopped', async () => {
  const { w, awaited, startSlowly } = await shop();
  await w.report(w.wanted('db')[0]!, 'failed');
  assert.deepEqual(awaited(), []);
  await w.decide();
  await w.clock.advance(MINUTE);
  await startSlowly('db');
  assert.deepEqual(awaited(), []);
  await w.settle();
  await w.setStopped(true, 'db');
  await w.settle();
  assert.deepEqual(awaited(), []);
});

test('the wait ends when the successor fits on no node', async () => {
  const { w, awaited, stop, report } = await shop();
  await stop(w.wanted('db')[0]!);
  assert.deepEqual(awaited(), ['db']);
  await w.decide();
  await report(w.wanted('db')[0]!, { err: 'no suitable node', reason_code: 'no_node' });
  assert.deepEqual(awaited(), []);
});

test('a successor that was given up earlier does not end the wait', async () => {
  const { w, awaited, stop } = await shop();
  w.fitsNode = ({ service_id }) => service_id !== 'db';
  await w.setNode('n1', { spec: { availability: 'drain' } });
  await rest(w);
  await w.setNode('n1', { spec: { availability: 'active' } });
  await rest(w);
  assert.deepEqual([w.tasks('db').length, w.wanted('db').length], [2, 1]);
  await stop(w.wanted('db')[0]!);
  assert.deepEqual(awaited(), ['db']);
});

test('a site goes on waiting for a task that does not listen yet, if a drain cannot move it', async () => {
  const { w, awaited, report, startSlowly } = await shop();
  await w.setService('db', runs('v2'));
  await startSlowly('db');
  await report(w.wanted('db')[0]!, { state: 'running', listener: 'awaited' });
  w.fitsNode = () => false;
  await w.setNode('n1', { spec: { availability: 'drain' } });
  await rest(w);
  const successor = w.wanted('db')[1] ?? assert.fail('no move has begun');
  await report(successor, { err: 'no suitable node', reason_code: 'no_node' });
  assert.deepEqual(awaited(), ['db']);
});

test('a site waits for the majority of a quorum group', async () => {
  const { w, awaited, stop } = await shop({ db: { mode: { replicated: { replicas: 3 } }, quorum: { group: 'db' } } });
  await stop(w.wanted('db')[0]!);
  assert.deepEqual(awaited(), []);
  await stop(w.wanted('db')[0]!);
  assert.deepEqual(awaited(), ['db']);
});

test('a site waits for a dependency on a rebooting node, but not on a lost one', async () => {
  const { w, awaited } = await shop({ web: { depends_on: [needs('db')] } });
  await w.setNode('n1', { reboot: { state: 'prepared' } });
  assert.deepEqual(awaited(), ['db']);
  await w.setNode('n1', { status: { state: 'down' } });
  assert.deepEqual(awaited(), ['db']);
  await w.setNode('n1', { reboot: null });
  assert.deepEqual(awaited(), []);
});

for (const [before, expected] of [
  ['open', ['db']],
  ['awaited', ['db']],
  ['unknown', ['db']],
  ['silent', []],
] as const)
  test(`a running successor without a check is awaited unless its predecessor was silent: ${before}`, async () => {
    const { w, awaited, report, stop } = await shop();
    await w.keepTasks(0);
    assert.ok(w.wanted('db')[0]?.reports_listener, 'it was created before the site');
    await report(w.wanted('db')[0]!, { listener: before });
    await stop(w.wanted('db')[0]!);
    await rest(w);
    await report(w.wanted('db')[0]!, { listener: 'awaited' });
    assert.deepEqual(awaited(), expected);
    assert.equal(findTasksToReap(w.store.view, toSlotRef(w.wanted('db')[0]!)).length, 1 - expected.length);
    await report(w.wanted('db')[0]!, { listener: 'open' });
    assert.deepEqual(awaited(), []);
  });

test('services that stop together start in the order of depends_on', async () => {
  const { w, stop, startSlowly } = await shop();
  const states = () => ['db', 'api', 'web'].map((id) => w.wanted(id)[0]?.status.state);
  for (const id of ['web', 'api', 'db']) await stop(w.wanted(id)[0]!);
  await startSlowly('db');
  assert.deepEqual(states(), ['starting', 'ready', 'ready']);
  await startSlowly('api');
  assert.deepEqual(states(), ['running', 'starting', 'ready']);
  await rest(w);
  assert.deepEqual(states(), ['running', 'running', 'running']);
});

test('a prepared task says which dependency it waits for, and starts without it after a time', async () => {
  const { w, stop, startSlowly } = await shop();
  for (const id of ['api', 'db']) await stop(w.wanted(id)[0]!);
  await startSlowly('db');
  assert.equal(w.wanted('api')[0]?.status.err, 'waiting for service db to be healthy again');
  await w.clock.advance(limits.restart_order_wait_ms);
  await startSlowly('db');
  assert.deepEqual([w.wanted('api')[0]?.status.state, w.wanted('api')[0]?.status.err], ['running', '']);
});

test('no task waits for an optional dependency after a planned stop', async () => {
  const { w, stop, startSlowly } = await shop({ api: { depends_on: [needs('db', false)] } });
  for (const id of ['api', 'db']) await stop(w.wanted(id)[0]!);
  await startSlowly('db');
  assert.equal(w.wanted('api')[0]?.status.state, 'running');
});

test('a site that can use other members of a quorum group waits only without their majority', async () => {
  const member = { ...runs('v1'), quorum: { group: 'g' }, mode: { replicated: { replicas: 1 } } };
  const { w, awaited, stop } = await shop({ db: member });
  for (const id of ['db2', 'db3']) await w.addService(id, member);
  await w.settle();
  await stop(w.wanted('db')[0]!);
  assert.deepEqual(awaited(), ['db']);
  await w.setService('web', { depends_on: ['db', 'db2', 'db3'].map((id) => needs(id)) });
  assert.deepEqual(awaited(), []);
  await stop(w.wanted('db2')[0]!);
  assert.deepEqual(awaited(), ['db', 'db2', 'db3']);
});

test('a new version of a site starts only when a dependency that it gains listens', async () => {
  const { w, report } = await shop();
  await w.addService('search', runs('v1'));
  await w.settle();
  await report(w.wanted('search')[0]!, { listener: 'awaited' });
  await w.setService('web', { ...runs('v2'), depends_on: [{ ...needs('search'), condition: 'started' }] });
  await rest(w);
  assert.equal(w.wanted('web').at(-1)?.status.state, 'ready');
  await report(w.wanted('search')[0]!, { listener: 'open' });
  await rest(w);
  assert.equal(w.wanted('web').at(-1)?.status.state, 'running');
});
