import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import { NODES, World } from '../../manager/routes/certificates/testing/world.js';
import { makeNode } from '../../proto/objects.js';
import { ADDRESS_LABEL } from '../dns/addresses.js';
import { adviseOnStaleDnsRecords } from './stale-dns-records.js';

const adviceFor = ({ store: { view } }: World, id: string): string =>
  adviseOnStaleDnsRecords(view.nodes.get(id)!, view);

test('a dead node: the advice names the records that lead to it, and those that the leader cannot know', async () => {
  const world = await World.create();
  assert.equal(adviceFor(world, 'n1'), '');
  const spec = { labels: { [ADDRESS_LABEL]: '203.0.113.3,2001:db8::3' } };
  await world.changeNode('n3', (node) => makeNode({ ...node, spec }));
  world.dns.set('one.example.com', [NODES[0]]).set('nat.example.com', ['203.0.113.3', '2001:db8::3']);
  world.dns.set('shop.example.com', NODES.slice(0, 2));
  await world.route('shop.example.com', 'one.example.com', 'nat.example.com');
  await world.pass(MINUTE);
  const removal = (what: string): string => `DNS still sends visitors there: remove the record ${what}. `;
  assert.equal(adviceFor(world, 'n1'), removal('A 192.0.2.1 of one.example.com, shop.example.com'));
  assert.equal(adviceFor(world, 'n2'), removal('A 192.0.2.2 of shop.example.com'));
  assert.equal(adviceFor(world, 'n3'), removal('A 203.0.113.3 and AAAA 2001:db8::3 of nat.example.com'));
  await world.route({ host: 'wiki.internal', port: 80, tls: 'internal' }, { host: '192.0.2.9', port: 80, tls: 'none' });
  assert.equal(adviceFor(world, 'n2'), 'If DNS has the record A 192.0.2.2 for wiki.internal, remove it. ');
});
