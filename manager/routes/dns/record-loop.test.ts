// Tier: promises
/** Which names the leader keeps, and what it does when the provider fails. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE, SECOND } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { callAs } from '../../testing/roles.js';
import { DnsFailure } from './provider.js';
import { record } from './testing/fake-provider.js';
import { DnsWorld } from './testing/world.js';

const [SHOP, WWW] = ['shop.example.com', 'www.example.com'];
const ADMIN = callAs('admin');

const planFor = (world: DnsWorld, name: string) => world.api.take({ name, plan: '' }, ADMIN);
async function take(world: DnsWorld, name: string): Promise<void> {
  await world.api.take({ name, plan: (await planFor(world, name)).plan }, ADMIN);
  await world.pass();
}

test('records: those of others stay, whatever their form, and block no other name', async (t) => {
  const world = await DnsWorld.start(t);
  const theirs = [
    'www.example.com A 192.0.2.1',
    'blog.example.com CNAME elsewhere.example.net',
    'twin.example.com A 192.0.2.9',
    '_swarm-ts.twin.example.com TXT swarm=other addresses=192.0.2.9',
    '*.apps.example.com A 192.0.2.9',
    'lab.example.com NS ns.example.net',
    'example.com NS ns.example.net',
    'example.com TXT v=spf1 -all',
  ].map((text) => record(text));
  world.provider.records = [...theirs];
  world.provider.locked.add('locked.example.com');
  const states = { www: 'foreign', blog: 'foreign', twin: 'foreign', 'a.apps': 'foreign', 'a.lab': 'failed' };
  const expected = Object.entries({ ...states, locked: 'failed', shop: 'kept', '*.shop': 'kept' });
  await world.route('web', `example.com example.org ${expected.map(([name]) => `${name}.example.com`).join(' ')}`);
  for (const [name, state] of expected) assert.equal(world.stateOf(`${name}.example.com`), state, name);
  assert.deepEqual([world.at(SHOP), world.at(`*.${SHOP}`), world.stateOf('example.com')], ['1 2 3', '1 2 3', 'kept']);
  assert.deepEqual(world.problems(), ['dns_name_failed']);
  assert.doesNotMatch(JSON.stringify(world.api.list()), /192\.0\.2\.9|elsewhere/);

  await world.route('web', '');
  await world.pass(4 * MINUTE);
  assert.deepEqual([world.at(SHOP), world.stateOf(SHOP)], ['1 2 3', 'unused']);
  await world.newLeader();
  await world.pass(MINUTE + SECOND);
  assert.deepEqual([world.provider.records, world.zone.status.names], [theirs, []]);
});

test('records: a takeover replaces what its plan has shown, and nothing that came since', async (t) => {
  const world = await DnsWorld.start(t);
  const { provider } = world;
  provider.records = [record(`${WWW} CNAME old.example.net`)];
  await world.route('web', WWW);
  const { plan, remove, add } = await planFor(world, 'WWW.example.com.');
  assert.deepEqual([remove, add.length], [provider.records, 4]);
  provider.records = [record(`${WWW} A 192.0.2.80`)];
  await assert.rejects(world.api.take({ name: WWW, plan }, ADMIN), /have changed since the plan/);
  await world.api.take({ name: WWW, plan: (await planFor(world, WWW)).plan }, ADMIN);
  provider.records = [record(`${WWW} A 192.0.2.81`)];
  await world.pass();
  assert.deepEqual([world.at(WWW), world.stateOf(WWW), world.zone.takeovers], ['81', 'foreign', []]);
  await take(world, WWW);
  assert.deepEqual([world.at(WWW), world.zone.takeovers], ['1 2 3', []]);
  await assert.rejects(planFor(world, 'mail.example.com'), /no route has this host/);
  await assert.rejects(planFor(world, 'badexample.com'), /in no zone/);
});

test('records: deleted ones return, one added by hand stays, and replacing all takes the name back', async (t) => {
  const world = await DnsWorld.start(t);
  const { provider } = world;
  await world.route('web', SHOP);
  const others = () => provider.records.filter(({ name }) => name !== SHOP);
  provider.records = others();
  await world.pass(5 * MINUTE);
  provider.records.push(record(`${SHOP} A 192.0.2.80`));
  await world.setNode(1, 'down');
  await world.pass(3 * SECOND);
  assert.equal(world.at(SHOP), '2 3 80');
  provider.records = [...others(), record(`${SHOP} A 192.0.2.80`)];
  await world.pass(HOUR);
  assert.deepEqual([provider.records, world.stateOf(SHOP)], [[record(`${SHOP} A 192.0.2.80`)], 'foreign']);
});

test('records: one name for sites to point at. Other settings, or a removal, take no site off the air', async (t) => {
  const world = await DnsWorld.start(t);
  await world.route('web', SHOP);
  await world.update({ keeps: 'names', names: ['Swarm.example.com.'] });
  await world.route('other', WWW);
  await world.setNode(1, 'down');
  await world.pass(HOUR);
  assert.deepEqual(
    [SHOP, WWW, 'swarm.example.com'].map((name) => world.at(name)),
    ['1 2 3', '', '2 3'],
  );
  await world.api.remove('example.com', ADMIN);
  await world.setNode(2, 'down');
  await world.pass(HOUR);
  assert.equal(world.at('swarm.example.com'), '2 3');
  await world.addZone({ names: ['swarm.example.com'] });
  await world.pass();
  assert.equal(world.at('swarm.example.com'), '3', 'the marks are still there');
});

test('records: the role deploy gets only names that are allowed, or that the swarm has', async (t) => {
  const world = await DnsWorld.start(t, { deploy_names: ['*.test.example.com'] });
  await world.route('web', SHOP);
  const refused = ['mail.example.com', '*.example.com', 'example.com', 'test.example.com', 'a.b.test.example.com'];
  await world.route('web', [SHOP, 'a.test.example.com', ...refused].join(' '), 'deploy');
  await world.newLeader();
  await world.pass(HOUR);
  assert.deepEqual([world.at(SHOP), world.at('a.test.example.com')], ['1 2 3', '1 2 3']);
  for (const name of refused) assert.deepEqual([world.at(name), world.stateOf(name)], ['', 'forbidden'], name);
  await take(world, 'mail.example.com');
  await world.pass(HOUR);
  assert.equal(world.at('mail.example.com'), '1 2 3');
});

test('records: a revoked credential is found within minutes although nothing changes', async (t) => {
  const world = await DnsWorld.start(t, { keeps: 'nothing' });
  await world.pass();
  world.provider.failure = new DnsFailure('denied', 'the token is revoked');
  await world.pass(5 * MINUTE);
  assert.deepEqual(world.problems(), ['dns_denied']);
  const access = { ...world.zone.spec.access, secret: 'new' };
  await assert.rejects(world.update({ access }), /cannot read the zone example.com: the token is revoked/);
  assert.equal(world.zone.spec.access.secret, 'token');
  world.provider.failure = undefined;
  await world.update({ access });
  assert.deepEqual([world.problems(), world.provider.records], [[], []]);
});

test('records: a provider gets the pause that it asks for, and a dead address that stays is an emergency', async (t) => {
  const world = await DnsWorld.start(t);
  await world.route('web', SHOP);
  world.provider.failure = new DnsFailure('unavailable', 'too many requests', 2 * MINUTE);
  await world.route('other', WWW);
  assert.deepEqual(world.problems(), ['dns_failing']);
  const { requests } = world.provider;
  world.provider.failure = undefined;
  await world.setNode(1, 'down');
  await world.pass(110 * SECOND);
  assert.deepEqual([world.provider.requests, world.problems()], [requests, ['dns_stale', 'dns_failing']]);
  await world.pass(10 * SECOND);
  assert.deepEqual([world.at(SHOP), world.at(WWW), world.problems()], ['2 3', '2 3', []]);
});

test('records: a thousand names need few requests, also with many that are refused. More are reported', async (t) => {
  const world = await DnsWorld.start(t);
  const names = Array.from({ length: limits.dns_names_max + 2 }, (_, n) => `h${1000 + n}.example.com`);
  for (let n = 0; n < 300; n += 10) world.provider.locked.add(names[n] ?? '');
  await world.route('web', names.join(' '));
  await world.pass(10 * MINUTE);
  const count = (state: string): number => world.zone.status.names.filter((one) => one.state === state).length;
  assert.deepEqual([count('kept'), count('failed')], [970, 31]);
  assert.match(world.zone.status.names.at(-1)?.detail ?? '', /at most 1000 names; 1 more/);
  const { requests } = world.provider;
  await world.setNode(1, 'down');
  await world.pass(3 * SECOND);
  assert.equal(names.filter((name) => world.at(name) === '2 3').length, 970);
  assert.ok(world.provider.requests - requests < 60);
});
