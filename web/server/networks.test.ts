import assert from 'node:assert/strict';
import test from 'node:test';
import { unary, web } from '../../node/testing/hosts.js';
import { testPage } from './testing/page.js';

test('network: its services and addresses are shown, and its labels are not', async (t) => {
  const { host, openTab } = await testPage(t);
  const ipam = { configs: [{ subnet: '10.9.0.0/28' }] };
  const spec = { name: 'back', internal: true, labels: { key: 'SECRET' }, ipam };
  const { id } = await unary(host.control, 'CreateNetwork', { spec });
  const { spec: service } = web(0);
  const task_template = { ...service.task_template, networks: [{ target: id, aliases: ['www'] }] };
  await unary(host.control, 'CreateService', { spec: { ...service, task_template } });
  const tab = await openTab('view');
  const network = await tab.ask('network', { name: 'back' }, ({ users, used }) => users[0]?.address && used > 0);
  assert.deepEqual(network.users, [{ service: 'web', address: '10.9.0.2', aliases: ['www'] }]);
  assert.deepEqual(
    network.holders.map(({ kind, addresses }) => `${kind} ${addresses.join()}`),
    ['gateway 10.9.0.1', 'service 10.9.0.2'],
  );
  const listed = (await tab.ask('networks', {})).find((one) => one.id === id);
  assert.deepEqual([listed?.flags, listed?.subnets, listed?.services], [['internal'], ['10.9.0.0/28'], 1]);
  const counts = await tab.ask('networks.addresses', {});
  assert.deepEqual(
    counts.find((one) => one.id === id),
    { id, used: 1, total: 13 },
  );
  assert.doesNotMatch(JSON.stringify([network, listed]), /SECRET/);
});
