/** Which addresses a name has, as the provider sees it. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { ADDRESS_LABEL } from '../../../model/dns/addresses.js';
import { describeDnsWait } from '../../../model/dns/withdrawal.js';
import { DnsFailure } from './provider.js';
import { DnsWorld } from './testing/world.js';

const SHOP = 'shop.example.com';

async function start(t: TestContext) {
  const world = await DnsWorld.start(t);
  await world.route('web', SHOP);
  assert.equal(world.at(SHOP), '1 2 3');
  const { view } = world.store;
  const waitOf = (id: string) => describeDnsWait(view, must(view.nodes.get(id), id), world.clock.now());
  const label = (number: number, value: string) =>
    world.setNode(number, 'serving', { spec: { labels: { [ADDRESS_LABEL]: value } } });
  return { world, waitOf, label };
}

test('pool: a dead node and a failed proxy leave within seconds, but not for a hiccup', async (t) => {
  const { world } = await start(t);
  const { requests } = world.provider;
  await world.setNode(1, 'failed');
  await world.pass(1_500);
  await world.setNode(1, 'serving');
  await world.pass(MINUTE);
  assert.equal(world.provider.requests, requests);
  await Promise.all([world.setNode(1, 'down'), world.setNode(2, 'failed')]);
  await world.pass(3 * SECOND);
  assert.equal(world.at(SHOP), '3');
});

test('pool: while all nodes look down nothing changes, and the last address stays', async (t) => {
  const { world } = await start(t);
  for (const number of [1, 2, 3]) await world.setNode(number, 'down');
  await world.pass(HOUR);
  assert.equal(world.at(SHOP), '1 2 3');
  await world.setNode(3, 'serving');
  await world.pass();
  await world.setNode(3, 'down');
  await world.pass(10 * SECOND);
  assert.equal(world.at(SHOP), '3');
  await world.setNode(1, 'serving');
  await world.pass();
  assert.equal(world.at(SHOP), '1', 'it has failed lately, but is better than none');
});

test('pool: a node that flaps stays out ever longer, also with new leaders, and is forgiven after an hour', async (t) => {
  const { world } = await start(t);
  const flap = async (): Promise<void> => {
    await world.setNode(1, 'down');
    await world.pass(5 * SECOND);
    await world.setNode(1, 'serving');
    await world.newLeader();
    await world.pass(5 * SECOND);
  };
  const before = world.provider.changes.length;
  for (let count = 0; count < 360; count++) await flap();
  // Out for 30, 60, 120, 240 and 480 seconds, and then for ten minutes each time.
  assert.equal(world.provider.changes.length - before, 19);
  await world.pass(HOUR);
  await flap();
  assert.equal(world.at(SHOP), '2 3');
  await world.pass(25 * SECOND);
  assert.equal(world.at(SHOP), '1 2 3');
});

test('pool: a reboot waits until its address is gone and the TTL has passed, and is no failure', async (t) => {
  const { world, waitOf } = await start(t);
  world.provider.failure = new DnsFailure('unavailable', 'no answer');
  await world.setNode(1, 'leaving');
  assert.equal(waitOf('n1'), 'its address is still in the zone example.com');
  await world.pass(5 * MINUTE);
  assert.equal(waitOf('n1'), 'its address is still in the zone example.com: no answer');
  world.provider.failure = undefined;
  while (world.at(SHOP) !== '2 3') await world.pass(100);
  await world.newLeader();
  await world.pass(60 * SECOND);
  assert.match(waitOf('n1') ?? '', /resolvers may have its address for 3 s more/);
  await world.pass(4 * SECOND);
  assert.equal(waitOf('n1'), undefined);
  await world.setNode(1, 'down', { reboot: { state: 'prepared' } });
  await world.pass(5 * SECOND);
  await world.setNode(1, 'serving');
  await world.pass();
  assert.equal(world.at(SHOP), '1 2 3');
});

test('pool: a reboot waits for a name that is refused, but not for the last address or a shared one', async (t) => {
  const { world, waitOf, label } = await start(t);
  world.provider.locked.add(SHOP);
  await world.setNode(1, 'leaving');
  await world.pass(HOUR);
  assert.match(waitOf('n1') ?? '', /still in the zone/);
  world.provider.locked.clear();
  await world.setNode(1, 'serving');
  await label(2, '192.0.2.1');
  await world.setNode(3, 'down');
  await world.pass(HOUR);
  await world.setNode(1, 'leaving');
  await world.pass();
  assert.deepEqual([world.at(SHOP), waitOf('n1')], ['1', undefined]);
  await world.setNode(2, 'down');
  await world.pass(MINUTE);
  assert.deepEqual([world.at(SHOP), waitOf('n1')], ['1', undefined]);
});

test('pool: a node behind NAT has its public addresses, and a private one is not mixed in', async (t) => {
  const { world, label } = await start(t);
  await label(1, ' 203.0.113.7, 2001:DB8:0::7 ');
  await world.setNode(2, 'serving', { status: { state: 'ready', addr: '10.0.0.2' } });
  await world.pass();
  assert.equal(world.at(SHOP), '3 2001:db8::7 203.0.113.7');
  for (const value of ['None', 'my-router', '0.0.0.0']) {
    await label(1, value);
    await world.pass();
    assert.equal(world.at(SHOP), '3');
  }
  assert.match(world.api.list().nodes[1]?.obstacle ?? '', /its address is private/);
});

test('pool: a name has eight addresses of many nodes, and a dead one is replaced', async (t) => {
  const { world } = await start(t);
  for (let number = 4; number < 40; number++) await world.setNode(number, 'serving');
  await world.pass();
  assert.equal(world.at(SHOP), '1 2 3 4 5 6 7 8');
  await world.setNode(2, 'down');
  await world.pass(3 * SECOND);
  await world.setNode(2, 'serving');
  await world.pass(HOUR);
  assert.equal(world.at(SHOP), '1 3 4 5 6 7 8 9');
});
