import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { AlertWorld } from '../../manager/testing/alerts.js';
import { shop } from '../../manager/testing/deploys.js';
import { makeVolume } from '../../proto/objects.js';
import type { ClusterCall } from '../cluster-api.js';

const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal };
const DATABASES = ['a', 'b'];

async function addDatabase(world: AlertWorld, name: string): Promise<void> {
  const container_spec = { image: 'db:1', mounts: [{ type: 'volume' as const, source: name, target: '/data' }] };
  await world.addService(name, shop(name, 'db:1', { task_template: { container_spec } }));
  await world.tick();
  const object = makeVolume({
    ...{ id: name, name, node_id: 'n1', has_data: true, in_use: true, services: [name] },
    policy: { standby: true },
    standby: { id: name, node_id: 'n2', phase: 'async' },
  });
  await world.write({ action: 'create', kind: 'volume', object });
}

async function awaitData(world: AlertWorld, data_node_id: string): Promise<void> {
  for (const task of DATABASES.flatMap((name) => world.wanted(name))) {
    const status = { ...task.status, state: 'pending' as const, reason_code: 'awaits_volume' };
    await world.write({ action: 'update', kind: 'task', object: { ...task, data_node_id, status } });
  }
}

test('causes: each database that does not fail over is a trouble of its own, with its waiting task', async () => {
  const world = await AlertWorld.start();
  world.fitsNode = () => false;
  for (const name of DATABASES) await addDatabase(world, name);
  // The incident of an earlier loss takes in both databases and their tasks, and outlives that loss.
  await world.lose('n2');
  await awaitData(world, 'n2');
  await world.clock.advance(60_000);
  await world.lose('n1');
  await awaitData(world, 'n1');
  await world.clock.advance(60_000);
  await world.bringBack('n2');

  for (const ms of [0, 600_000]) {
    await world.clock.advance(ms);
    const { troubles } = await world.api().getHealth({}, call);
    const told = troubles.map(({ problems }) =>
      problems.map(({ rule, labels }) => `${rule} ${labels['volume'] ?? labels['service'] ?? labels['node']}`).join(),
    );
    assert.deepEqual(told.sort(), [
      'failover_blocked a,awaits_data a',
      'failover_blocked b,awaits_data b',
      'node_down n1',
    ]);
  }
  assert.deepEqual(
    world.messages.filter((message) => message.includes('database')),
    DATABASES.map((name) => `firing: database in volume ${name} does not fail over`),
  );
});

test('causes: a problem that returns with the loss of a node leaves the incident of an earlier drain', async () => {
  const world = await AlertWorld.start();
  world.fitsNode = (_, node) => node === 'n1';
  await world.deploy([shop('db', 'db:1')]);
  await world.setNode('n1', {
    spec: { name: 'n1', availability: 'drain', drain_deadline: formatRfc3339(world.clock.now()) },
  });
  await world.pass(60_000);
  await world.setNode('n1', { spec: { name: 'n1', availability: 'active' } });
  await world.until(() => world.serving.length > 0);
  await world.pass(10_000);
  await world.lose('n1');
  await world.pass(60_000);
  const { troubles } = await world.api().getHealth({}, call);
  assert.deepEqual(
    troubles.map(({ problems }) => problems.map(({ rule }) => rule)),
    [['node_down', 'no_task']],
  );
  assert.deepEqual(world.messages, [
    'firing: node n1 is drained, and db is down',
    'resolved: Over: node n1 is drained, and db is down',
    'firing: node n1 is down',
  ]);
});
