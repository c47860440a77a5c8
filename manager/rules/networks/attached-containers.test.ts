import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { AttachedContainerFilter } from './attached-containers.js';

const container = (container_id: string, mac: string, ...addresses: string[]) => ({
  ...{ network_id: 'open', container_id, name: container_id, mac, addresses, aliases: [] },
});

test('attached: a container gets no hardware or IPv6 address that another node has reported, or a task has', async () => {
  const other = container('other', '0a:00:00:00:00:01', '10.0.7.249', 'fd00::249');
  const networks = [{ network_id: 'open', addresses: ['10.0.7.5/24', 'fd00::5/64'] }];
  const store = await storeWith(new SimClock(0), [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', attached: [other] }) },
    { action: 'create', kind: 'service', object: makeService({ id: 's1', spec: { name: 'web' } }) },
    { action: 'create', kind: 'task', object: makeTask({ id: 't1', service_id: 's1', networks }) },
  ]);
  const reported = [
    container('same-mac', '0A:00:00:00:00:01', '10.0.7.241'),
    container('same-ip', '0a:00:00:00:00:02', '10.0.7.242', 'fd00:0::0249'),
    container('ip-of-task', '0a:00:00:00:00:03', '10.0.7.243', 'FD00::5'),
    container('own', '0a:00:00:00:00:04', '10.0.7.244', 'fd00::244'),
  ];
  const ids = (node: Node): string[] =>
    new AttachedContainerFilter(store.view).accept(node, reported).map(({ container_id }) => container_id);
  assert.deepEqual(ids(makeNode({ id: 'n2' })), ['own']);
  assert.deepEqual(ids(store.view.nodes.get('n1')!), ['same-mac', 'same-ip', 'own'], 'a node may repeat its own');
});

test('attached: an address that a node gives up in a report is free for the nodes after it', async () => {
  const [one, two] = [container('one', '0a:00:00:00:00:01'), container('two', '0a:00:00:00:00:02')];
  const store = await storeWith(new SimClock(0), [
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', attached: [one] }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'n2' }) },
  ]);
  const filter = new AttachedContainerFilter(store.view);
  const [n1, n2] = [...store.view.nodes.values()];
  assert.deepEqual(filter.accept(n1!, [two]), [two]);
  assert.deepEqual(filter.accept(n2!, [one, two]), [one]);
});
