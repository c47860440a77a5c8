import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE } from '../../../../lib/clock.js';
import { makeService } from '../../../../proto/objects.js';
import { DnsFailure } from '../../dns/provider.js';
import { record } from '../../dns/testing/fake-provider.js';
import type { Call } from '../testing/fake-authority.js';
import { World } from '../testing/world.js';

const [BASE, WILDCARD, CHALLENGE] = ['example.com', '*.example.com', '_acme-challenge.example.com'];
const DENIED = new DnsFailure('denied', 'the token is not accepted');

async function withZone(name = BASE): Promise<World> {
  const world = await World.create();
  await world.setZone({ name });
  return world;
}
const statesOf = (world: World, ...hosts: string[]): string[] => hosts.map((host) => world.report(host).state);

test('DNS-01: a wildcard and its base name have two values at once, and leave those of others', async () => {
  const world = await withZone();
  world.reachable.clear();
  world.zones.provider.records.push(record(`${CHALLENGE} TXT theirs`));
  world.zones.lags = true;
  await world.route(BASE, WILDCARD);
  await world.pass(5 * MINUTE);
  assert.deepEqual([world.zones.provider.at(CHALLENGE).length, world.authority.count('validate')], [3, 0]);
  assert.equal(world.report(BASE).problem, `the TXT record ${CHALLENGE} has not arrived at ns2`);
  world.zones.lags = false;
  await world.pass(MINUTE);
  assert.deepEqual(statesOf(world, BASE, WILDCARD), ['valid', 'valid']);
  assert.deepEqual([world.zones.provider.at(CHALLENGE), world.authority.failedValidations], [['theirs'], []]);
});

test('DNS-01: a wildcard waits for a credential, and a CNAME leads to the zone that has one', async () => {
  const world = await World.create();
  await world.route(WILDCARD);
  await world.pass(HOUR);
  assert.match(world.report(WILDCARD).problem, /needs a DNS credential for example.com/);
  assert.deepEqual([world.zones.questions, world.authority.orders], [0, []]);
  await world.setZone({ name: 'acme.example.net' });
  world.zones.aliases.set(CHALLENGE, 'typo.example.net');
  await world.pass(2 * MINUTE);
  assert.match(world.report(WILDCARD).problem, /leads to typo.example.net, for which the swarm has no credential/);
  world.zones.aliases.set(CHALLENGE, 'shop.acme.example.net');
  await world.pass(2 * MINUTE);
  assert.equal(world.report(WILDCARD).state, 'valid');
  assert.equal(world.zones.provider.changes[0]?.add[0]?.name, 'shop.acme.example.net');
});

test('DNS-01: if no name server answers the leader, the authority is asked after two minutes', async () => {
  const world = await withZone('acme.example.net');
  world.zones.answersLeader = false;
  world.zones.aliases.set(CHALLENGE, 'shop.acme.example.net');
  await world.route(WILDCARD);
  await world.pass(MINUTE);
  assert.match(world.report(WILDCARD).problem, /answers the leader on TCP port 53/);
  await world.pass(2 * MINUTE);
  assert.deepEqual([world.report(WILDCARD).state, world.report(WILDCARD).problem], ['valid', '']);
});

test('DNS-01: with a revoked credential, a name falls back on HTTP, and a wildcard continues with a new one', async () => {
  const world = await withZone();
  world.zones.provider.failure = DENIED;
  await world.route(BASE, WILDCARD);
  await world.pass(DAY);
  assert.deepEqual(statesOf(world, BASE, WILDCARD), ['valid', 'pending']);
  assert.equal(world.report(WILDCARD).problem, `cannot write the TXT record ${CHALLENGE}: the token is not accepted`);
  assert.ok(world.authority.orders.length < 15);
  world.zones.provider.failure = undefined;
  await world.setZone({ name: BASE, access: { secret: 'new' } });
  await world.pass(2 * MINUTE);
  assert.equal(world.report(WILDCARD).state, 'valid');
});

test('DNS-01: when both ways fail, they take turns ever more slowly', async () => {
  const world = await withZone();
  world.zones.provider.failure = DENIED;
  world.reachable.clear();
  await world.route(BASE);
  await world.pass(DAY);
  assert.ok(world.authority.orders.length < 20, String(world.authority.orders.length));
});

for (const call of ['placeOrder', 'readOrder', 'validate', 'finalize', 'download'] satisfies Call[])
  test(`DNS-01: a leader that ends at "${call}" leaves no record behind`, async () => {
    const world = await withZone();
    world.authority.intercept = (made, moment) => {
      if (made !== call || moment !== 'after') return;
      world.authority.intercept = () => undefined;
      void world.changeLeader();
    };
    await world.route(WILDCARD);
    await world.pass(MINUTE);
    assert.deepEqual([world.report(WILDCARD).state, world.zones.provider.records], ['valid', []]);
  });

test('DNS-01: a route that goes takes its record along, and one that returns gets it again', async () => {
  const world = await withZone();
  world.zones.lags = true;
  await world.route(WILDCARD);
  await world.pass(MINUTE);
  await world.route();
  await world.pass(MINUTE);
  assert.deepEqual(world.zones.provider.records, []);
  world.zones.lags = false;
  await world.route(WILDCARD);
  await world.pass(MINUTE);
  assert.deepEqual([world.report(WILDCARD).state, world.authority.orders.length], ['valid', 1]);
});

test('DNS-01: the role deploy gets no new name by the credential, but renewals continue after its deploys', async () => {
  const world = await withZone();
  await world.route(WILDCARD);
  await world.pass(MINUTE);
  await world.store.update(({ services }) => {
    const web = services.get('web')!;
    const routes = [...web.spec.routes, { ...web.spec.routes[0]!, host: '*.mail.example.com' }];
    const object = makeService({ ...web, spec: { ...web.spec, routes }, confinement: {} });
    return [{ action: 'update', kind: 'service', object }];
  });
  await world.pass(MINUTE);
  assert.match(world.report('*.mail.example.com').problem, /the role deploy may not have this name/);
  await world.changeLeader(80 * DAY);
  await world.pass(MINUTE);
  assert.deepEqual(
    world.authority.orders.map(({ host, state }) => `${host} ${state}`),
    [`${WILDCARD} valid`, `${WILDCARD} valid`],
  );
});
