import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DAY, HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { AuthorityFailure } from './authority.js';
import { World } from './testing/world.js';

const SHOP = 'shop.example.com';

test('limits: 300 new names are ordered at once, and then one in 36 seconds, by any leader', async () => {
  const w = await World.create();
  w.authority.intercept = (call) => {
    if (call === 'placeOrder') throw new AuthorityFailure('postponed', 'later', w.clock.now() + DAY);
  };
  const hosts = Array.from({ length: 310 }, (_, at) => `site${at}.example.com`);
  await w.route(...hosts);
  await w.pass(35 * SECOND);
  assert.equal(w.authority.count('placeOrder'), 300);
  assert.equal(hosts.filter((host) => w.report(host).problem.includes('300 new orders in 3 hours')).length, 10);
  await w.changeLeader();
  await w.pass(38 * SECOND);
  assert.equal(w.authority.count('placeOrder'), 302);
});

test('limits: 1,000 names that wait for DNS are written once each, and looked up at a bounded rate', async () => {
  const w = await World.create();
  const hosts = Array.from({ length: 1_000 }, (_, at) => `site${at}.example.com`);
  for (const host of hosts) w.dns.set(host, []);
  await w.route(...hosts, SHOP);
  await w.pass(2 * SECOND);
  assert.deepEqual([w.store.view.certificates.size, w.report(SHOP).state], [1_001, 'valid']);
  const [{ index }, lookups] = [w.store.view, w.lookups];
  await w.pass(MINUTE);
  assert.equal(w.store.view.index, index);
  assert.ok(w.lookups - lookups <= 21 * 60, `${w.lookups - lookups} lookups`);
});

test('limits: fewer than 5 validations fail in any hour, through changes of DNS, leader, settings and route', async () => {
  const w = await World.create();
  for (let round = 0; round < 30; round++) {
    w.dns.set(SHOP, [`198.51.100.${round}`]);
    await w.set({ email: `admin${round}@example.com` });
    await w.route(SHOP);
    await w.pass(4 * MINUTE);
    await w.route();
    await w.changeLeader();
    await w.pass(MINUTE);
  }
  const times = w.authority.failedValidations;
  assert.ok(times.length > 8);
  for (const [at, time] of times.entries()) assert.ok((times[at + 4] ?? Infinity) - time > HOUR);
});
