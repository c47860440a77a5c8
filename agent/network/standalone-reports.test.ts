import assert from 'node:assert/strict';
import test from 'node:test';
import { changesOf, endpointRecord, networkRecord, node, OF_TASK } from '../testing/network.js';

test('networks: reports containers that users run by hand, and their end', async (t) => {
  const { host, engine, clock, attached, open, run } = node(t);
  const networks = await open();
  networks.update(
    changesOf({ update_networks: [networkRecord('a', 1, { attachable: true, range: '10.0.1.240/29' })] }),
    'full',
  );
  await networks.waitUntilSettled();
  await run('of-a-task.1.t1', 'net-a', '10.0.1.11', OF_TASK);
  const tool = await run('tool', 'net-a', '10.0.1.241');
  await clock.advance(10);
  assert.deepEqual(
    networks.attached.map(({ network_id, name, addresses }) => [network_id, name, addresses]),
    [['a', 'tool', ['10.0.1.241']]],
  );
  const record = (id: string, name: string) => endpointRecord(id, '', 'a', '10.0.1.241', { name });
  networks.update(changesOf({ update_endpoints: [record(tool, 'tool')] }), 'increment');
  engine.exit(tool, 0);
  await clock.advance(10);
  assert.deepEqual(attached.at(-1), []);
  networks.update(changesOf({ remove_endpoints: [`${tool}/a`] }), 'increment');
  await networks.waitUntilSettled();
  assert.deepEqual(host.table.elements('gone'), [['10.0.1.241', '']]);
  const told = attached.length;
  await run('next', 'net-a', '10.0.1.241');
  await clock.advance(10);
  assert.deepEqual(host.table.elements('gone'), [], 'its connections pass before anybody else knows of it');
  assert.deepEqual(
    attached.slice(told).map((all) => all.map(({ name }) => name)),
    [['next']],
  );
  await networks.close();
});

test('networks: containers with addresses outside the range are disconnected; a task’s container that joins by hand is reported', async (t) => {
  const { host, engine, clock, open, run } = node(t);
  const networks = await open();
  const attachable = { attachable: true, range: '10.0.1.240/29' };
  networks.update(changesOf({ update_networks: [networkRecord('a', 1, attachable), networkRecord('b', 2)] }), 'full');
  await networks.waitUntilSettled();
  await run('task.1.t1', 'net-b', '10.0.2.11', OF_TASK);
  await run('thief', 'net-a', '10.0.1.11');
  await run('of-committed-image', 'net-a', '10.0.1.12', { ...OF_TASK, 'com.docker.swarm.task.name': 'web.1.t1' });
  await run('intruder', 'net-b', '10.0.2.250');
  await run('connected.1.t1', 'net-a', '10.0.1.242', OF_TASK);
  await clock.advance(300);
  await networks.waitUntilSettled();
  const there = await engine.listNetworkContainers(
    (await engine.listNetworks()).map(({ id }) => id),
    () => true,
  );
  assert.deepEqual(there.map(({ name }) => name).sort(), ['connected.1.t1', 'task.1.t1']);
  assert.deepEqual(
    networks.attached.map(({ name, addresses }) => [name, addresses]),
    [['connected.1.t1', ['10.0.1.242']]],
  );
  assert.ok(host.devices.has('sw-1002'));
  await networks.close();
});
