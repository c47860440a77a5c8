import assert from 'node:assert/strict';
import test from 'node:test';
import type { RestartPolicyInput } from '../../../proto/gen/swarm/v1/RestartPolicy.js';
import type { Task } from '../../../proto/types.js';
import { World } from '../../testing/orchestrator.js';

/** An application that fails at its start unless its database runs. */
async function shop(restart_policy: RestartPolicyInput): Promise<World> {
  const w = new World();
  await w.addNode('n1');
  await w.addService('db', {});
  await w.addService('app', {
    depends_on: [{ service: 'db', condition: 'healthy', required: true }],
    task_template: { restart_policy },
  });
  w.fails = ({ service_id }) => service_id === 'app' && states(w, 'db')[0] !== 'running';
  await w.settle();
  await w.clock.advance(60_000);
  return w;
}
const states = (w: World, id: string) => w.wanted(id).map(({ status }) => status.state);
const lose = (w: World, task: Task) => w.report({ ...task, status: { ...task.status, unheard: true } }, 'failed');

/** Lets a minute pass in which no task of the database gets beyond `starting`. */
async function whileDatabaseStarts(w: World): Promise<void> {
  for (let second = 0; second < 60; second++) {
    await w.decide();
    const [db] = w.wanted('db');
    if (db?.status.state === 'pending') await w.report({ ...db, node_id: 'n1' }, 'starting');
    await w.work(1, ({ service_id }) => service_id === 'app');
    await w.clock.advance(1_000);
  }
}

for (const policy of [{ max_attempts: 2, delay: 1e9 }, { condition: 'none' as const }, {}]) {
  test(`after a power failure, an application waits for its database: ${JSON.stringify(policy)}`, async () => {
    const w = await shop(policy);
    for (const task of [...w.wanted('db'), ...w.wanted('app')]) await lose(w, task);
    await whileDatabaseStarts(w);
    assert.equal(w.wanted('app')[0]?.status.err, 'waiting for service db to be healthy again');
    await w.settle();
    assert.deepEqual([states(w, 'app'), w.tasks('app').length], [['running'], 2]);
  });
}

test('a database whose node has not reported since the power failure is not up', async () => {
  const w = await shop({ max_attempts: 1 });
  await w.addNode('n2');
  await w.setNode('n1', { status: { state: 'unknown' } });
  await lose(w, w.wanted('app')[0]!);
  await w.decide();
  assert.deepEqual(states(w, 'app'), ['new']);
  await w.setNode('n1', { status: { state: 'ready' } });
  await w.settle();
  assert.deepEqual(states(w, 'app'), ['running']);
});

test('failures while the database is down use no attempt, and others still do', async () => {
  const w = await shop({ max_attempts: 1, delay: 1e9 });
  for (let outage = 0; outage < 3; outage++) {
    for (const task of [...w.wanted('db'), ...w.wanted('app')]) await w.report(task, 'failed');
    await whileDatabaseStarts(w);
    await w.settle();
    assert.deepEqual(states(w, 'app'), ['running']);
  }
  for (const left of [['running'], []]) {
    await w.report(w.wanted('app')[0]!, 'failed');
    await w.settle();
    assert.deepEqual(states(w, 'app'), left);
  }
});

test('a task that started before its database is excused, although the database is up when it fails', async () => {
  const w = await shop({ max_attempts: 1 });
  await w.report(w.wanted('db')[0]!, 'failed');
  await w.settle();
  const [app] = w.wanted('app');
  await w.report(app!, 'failed');
  await w.settle();
  assert.equal(w.store.view.tasks.get(app!.id)?.excused, true);
});

for (const [policy, state] of [
  [{}, 'pending'],
  [{ max_attempts: 3 }, 'new'],
] as const) {
  test(`while the database fits no node, a restart with ${JSON.stringify(policy)} is ${state}`, async () => {
    const w = await shop(policy);
    w.fitsNode = ({ service_id }) => service_id !== 'db';
    await w.report(w.wanted('db')[0]!, 'failed');
    await w.settle();
    await w.report(w.wanted('app')[0]!, 'failed');
    await w.decide();
    assert.deepEqual(states(w, 'app'), [state]);
  });
}
