import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import type { Node } from '../../../proto/types.js';
import { NODES, SILENT, World, WRONG } from './testing/world.js';

const SHOP = 'shop.example.com';
const REMOTE = '198.51.100.7';

const down = (node: Node): Node => ({ ...node, status: { ...node.status, state: 'down' } });
const withProxy =
  (state: 'starting' | 'serving') =>
  (node: Node): Node => ({
    ...node,
    description: {
      ...must(node.description, 'a description'),
      proxy: { state, problem: '', image: '', version: '', obstacle: null },
    },
  });

test('names: one without an address says so, costs nothing, and is ordered soon after DNS is right', async () => {
  const w = await World.create();
  w.dns.set(SHOP, []);
  await w.route(SHOP);
  await w.pass();
  const { index } = w.store.view;
  await w.pass(2 * HOUR);
  assert.match(w.report(SHOP).problem, /^shop.example.com has no address in DNS: add an A or AAAA record/);
  assert.deepEqual([w.store.view.index, w.authority.orders], [index, []]);
  w.dns.delete(SHOP);
  await w.pass(MINUTE + 2 * SECOND);
  assert.deepEqual([w.report(SHOP).state, w.report(SHOP).problem], ['valid', '']);
});

test('names: one that leads to another server is tried after an hour, and then not for a day', async () => {
  const w = await World.create();
  w.dns.set(SHOP, [REMOTE]);
  w.answers.set(REMOTE, WRONG);
  await w.route(SHOP);
  await w.pass(59 * MINUTE);
  assert.equal(w.report(SHOP).problem, `DNS leads to ${REMOTE}, which answers wrongly`);
  assert.equal(w.authority.orders.length, 0);
  await w.pass(HOUR);
  assert.equal(w.authority.failedValidations.length, 1);
  w.dns.delete(SHOP);
  await w.pass(MINUTE + 2 * SECOND);
  assert.equal(w.report(SHOP).state, 'valid');
});

test('names: one that the leader cannot reach gets its certificate', async () => {
  for (const [answer, within] of [
    [SILENT, 2 * SECOND],
    [WRONG, HOUR + MINUTE],
  ] as const) {
    const w = await World.create();
    w.dns.set(SHOP, [REMOTE]);
    w.answers.set(REMOTE, answer);
    w.reachable.add(REMOTE);
    await w.route(SHOP);
    await w.pass(within);
    assert.deepEqual([w.report(SHOP).state, w.report(SHOP).problem], ['valid', '']);
  }
});

test('names: after failed validations, right DNS ends the wait', async () => {
  const w = await World.create();
  w.dns.set(SHOP, [REMOTE]);
  await w.route(SHOP);
  await w.pass(90 * MINUTE);
  assert.equal(w.authority.failedValidations.length, 5);
  w.dns.delete(SHOP);
  await w.pass(MINUTE + 2 * SECOND);
  assert.equal(w.report(SHOP).state, 'valid');
});

test('names: a dead address is named, the old certificate serves, and a later try succeeds', async () => {
  const w = await World.create();
  w.authority.lifetime = 12 * HOUR;
  await w.route(SHOP);
  await w.pass(MINUTE);
  const first = w.record(SHOP)?.issued?.chain;
  await w.changeNode('n1', down);
  w.answers.set(NODES[0], SILENT);
  w.reachable.delete(NODES[0]);
  assert.equal(w.report(SHOP).problem, '192.0.2.1 belongs to node n1, which is down');
  await w.pass(5 * HOUR + 2 * MINUTE);
  assert.equal(w.record(SHOP)?.issued?.chain, first);
  assert.deepEqual(w.report(SHOP).problem.split('; '), [
    'DNS leads to 192.0.2.1, which does not answer the leader on port 80',
    '192.0.2.1 belongs to node n1, which is down',
    'the authority could not validate the name',
  ]);
  w.dns.set(SHOP, NODES.slice(1));
  await w.pass(MINUTE);
  assert.notEqual(w.record(SHOP)?.issued?.chain, first);
  assert.equal(w.report(SHOP).problem, '');
});

test('names: a wrong AAAA record is named, and spends no validation', async () => {
  const w = await World.create();
  w.dns.set(SHOP, ['2001:db8::9', ...NODES]);
  w.answers.set('2001:db8::9', WRONG);
  await w.route(SHOP, 'blog.example.com');
  await w.pass(10 * MINUTE);
  assert.equal(w.report(SHOP).problem, 'DNS leads to 2001:db8::9, which answers wrongly');
  assert.deepEqual(
    w.authority.orders.map(({ host, state }) => [host, state]),
    [['blog.example.com', 'valid']],
  );
});

test('names: behind a balancer, the order waits for all proxies, but not for ever', async () => {
  const w = await World.create();
  w.dns.set(SHOP, [REMOTE]);
  w.answers.set(REMOTE, { is: 'right' });
  w.reachable.add(REMOTE);
  for (const id of ['n1', 'n2', 'n3']) await w.changeNode(id, withProxy('starting'));
  await w.route(SHOP);
  await w.pass(10 * SECOND);
  assert.equal(w.report(SHOP).problem, 'no proxy serves yet');
  for (const id of ['n1', 'n2', 'n3']) await w.changeNode(id, withProxy('serving'));
  w.answers.set(NODES[2], WRONG);
  await w.pass(MINUTE);
  assert.deepEqual([w.report(SHOP).problem, w.authority.orders], ['the proxies are not ready yet', []]);
  await w.pass(2 * MINUTE);
  assert.equal(w.report(SHOP).state, 'valid');
});

test('names: what was seen for one account does not count for another', async () => {
  const w = await World.create();
  w.dns.set(SHOP, [NODES[0]]);
  w.reachable.clear();
  await w.route(SHOP);
  await w.pass(10 * MINUTE);
  const spent = w.authority.orders.length;
  for (const address of NODES) w.answers.set(address, WRONG);
  await w.set({ directory: 'https://other.test/dir' });
  await w.pass(10 * SECOND);
  assert.deepEqual(
    [w.report(SHOP).problem.split('; ')[0], w.authority.orders.length],
    ['the proxies are not ready yet', spent],
  );
});
