import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { DAY, HOUR, MINUTE, formatRfc3339, SECOND } from '../../../lib/clock.js';
import { validateSitePem } from '../../../model/route/certificate-pem.js';
import { makeSecret } from '../../../proto/objects.js';
import { AuthorityFailure } from './authority.js';
import { ownCertificate } from './testing/own-certificate.js';
import { DIRECTORY, World } from './testing/world.js';

const SHOP = 'shop.example.com';

test('orders: a cluster without a route for ACME has no timer and calls no authority', async () => {
  const w = await World.create();
  await w.route({ host: SHOP, tls: 'none' });
  await w.pass();
  assert.deepEqual([w.clock.next(), w.store.view.issuers.size], [undefined, 0]);
  await w.route({ host: SHOP, tls: 'internal' });
  await w.pass(DAY);
  assert.deepEqual([w.report(SHOP).state, w.authority.calls, w.lookups], ['valid', [], 0]);
});

test('orders: a name is ordered once, whatever happens to its routes, and is kept until it expires', async () => {
  const w = await World.create();
  w.authority.lifetime = 2 * DAY;
  await w.route(SHOP, { host: SHOP, path: '/api' });
  await w.pass(2 * SECOND);
  const { chain, key } = must(w.record(SHOP)?.issued, 'a certificate');
  assert.ok('pem' in validateSitePem(Buffer.from(chain + key), SHOP, w.clock.now()));
  assert.match(w.logged, /got the certificate of a site/);
  assert.doesNotMatch(w.logged, /PRIVATE KEY/);
  await w.route();
  await w.pass(2 * HOUR);
  await w.route(SHOP);
  await w.changeLeader();
  await w.pass(HOUR);
  await w.route();
  await w.pass(43 * HOUR);
  assert.deepEqual([w.record(SHOP)?.issued?.chain, w.authority.orders.length], [chain, 1]);
  await w.pass(HOUR);
  assert.equal(w.record(SHOP), undefined);
});

test('orders: a name without a certificate is forgotten with its route', async () => {
  const w = await World.create();
  w.dns.set(SHOP, []);
  await w.route(SHOP);
  await w.pass();
  assert.ok(w.record(SHOP));
  await w.route();
  await w.pass();
  assert.deepEqual([w.record(SHOP), w.clock.next()], [undefined, undefined]);
});

for (const call of ['register', 'placeOrder', 'readOrder', 'validate', 'finalize', 'download'] as const) {
  for (const moment of ['before', 'after'] as const) {
    test(`orders: the leader dies ${moment} "${call}", and there is one certificate with the stored key`, async () => {
      const w = await World.create();
      let stored: string | undefined;
      w.authority.intercept = (made, at) => {
        if (made !== call || at !== moment) return;
        w.authority.intercept = () => undefined;
        stored = w.record(SHOP)?.order?.key;
        void w.changeLeader();
        throw new Error('the leader is gone');
      };
      await w.route(SHOP);
      await w.pass(5 * SECOND);
      const states = w.authority.orders.map(({ state }) => state);
      // Only the answer names the new order. Without it, that order stays unused.
      assert.deepEqual(states, call === 'placeOrder' && moment === 'after' ? ['challenged', 'valid'] : ['valid']);
      assert.equal(w.report(SHOP).state, 'valid');
      if (call !== 'register') assert.equal(w.record(SHOP)?.issued?.key, stored);
    });
  }
}

test('orders: a limit of one name is kept by the next leader, and holds up no other name', async () => {
  const w = await World.create();
  const until = w.clock.now() + 5 * HOUR;
  w.authority.failOnce('placeOrder', new AuthorityFailure('postponed', 'too many certificates', until));
  await w.route(SHOP);
  await w.pass(MINUTE);
  await w.changeLeader();
  await w.route(SHOP, 'blog.example.org');
  await w.pass(4 * HOUR);
  const { state, problem, next_attempt } = w.report(SHOP);
  assert.deepEqual([state, problem, next_attempt], ['pending', 'too many certificates', formatRfc3339(until)]);
  assert.deepEqual([w.report('blog.example.org').state, w.authority.count('placeOrder')], ['valid', 2]);
  await w.pass(HOUR);
  assert.deepEqual([w.report(SHOP).state, w.report(SHOP).problem], ['valid', '']);
});

test('orders: the next leader does not ask about an order earlier than the authority wants', async () => {
  const w = await World.create();
  w.authority.pollAt = w.clock.now() + 10 * MINUTE;
  await w.route(SHOP);
  await w.pass(MINUTE);
  await w.changeLeader();
  await w.pass(8 * MINUTE);
  assert.equal(w.authority.calls.at(-1)?.call, 'validate');
  await w.pass(2 * MINUTE);
  assert.equal(w.report(SHOP).state, 'valid');
});

test('orders: while the authority is down, one request at a time tries it for all names', async () => {
  const w = await World.create();
  const hosts = ['a.example.com', 'b.example.com', 'c.example.com'];
  w.authority.intercept = () => {
    throw new AuthorityFailure('unavailable', 'it is down');
  };
  await w.route(...hosts, { host: 'own.test', tls: 'internal' });
  await w.pass(2 * MINUTE);
  await w.changeLeader();
  await w.pass(20 * SECOND);
  const began = w.authority.calls[0]?.at ?? 0;
  assert.deepEqual(
    w.authority.calls.map(({ at }) => (at - began) / SECOND),
    [0, 10, 30, 70],
  );
  assert.deepEqual(
    hosts.map((host) => w.report(host).problem),
    Array(3).fill('it is down'),
  );
  assert.equal(w.report('own.test').state, 'valid');
  w.authority.intercept = () => undefined;
  await w.pass(20 * SECOND);
  assert.deepEqual(
    hosts.map((host) => w.report(host).state),
    Array(3).fill('valid'),
  );
});

test('orders: other settings end a wait, and an account that is gone is registered again', async () => {
  const w = await World.create();
  w.authority.failOnce('placeOrder', new AuthorityFailure('refused', 'no such profile', w.clock.now() + DAY));
  await w.set({ profile: 'tlsservr' });
  await w.route(SHOP);
  await w.pass(MINUTE);
  w.authority.failOnce('placeOrder', new AuthorityFailure('no_account', 'no such account'));
  await w.set({ profile: 'tlsserver' });
  await w.pass(SECOND);
  assert.deepEqual(
    [...w.store.view.issuers.values()].map(({ account_url }) => account_url),
    [''],
  );
  await w.pass(15 * SECOND);
  assert.deepEqual(
    w.authority.orders.map(({ profile, state }) => [profile, state]),
    [['tlsserver', 'valid']],
  );
});

test('orders: another directory or tls gets a new certificate, and the old one serves until then', async () => {
  const w = await World.create();
  await w.route({ host: SHOP, tls: 'internal' });
  await w.pass();
  const own = w.record(SHOP)?.issued;
  w.dns.set(SHOP, []);
  await w.route(SHOP);
  await w.pass(MINUTE);
  assert.deepEqual([w.record(SHOP)?.issued, w.report(SHOP).issuer], [own, 'this cluster']);
  w.dns.delete(SHOP);
  await w.pass(MINUTE);
  assert.equal(w.report(SHOP).issuer, 'ca.test');
  await w.set({ directory: 'https://other.test/dir' });
  await w.pass(MINUTE);
  assert.equal(w.report(SHOP).issuer, 'other.test');
  const placed = w.authority.calls.filter(({ call }) => call === 'placeOrder').map(({ directory }) => directory);
  assert.deepEqual(placed, [DIRECTORY, 'https://other.test/dir']);
  assert.deepEqual(
    w.authority.orders.map(({ replaces }) => replaces),
    ['', ''],
  );
});

test('orders: a slow validation is requested once, and a pause of a day does not lose the order', async () => {
  const w = await World.create();
  w.authority.validationTakes = 20 * SECOND;
  await w.route(SHOP);
  await w.pass(MINUTE);
  assert.deepEqual([w.authority.count('validate'), w.report(SHOP).state], [1, 'valid']);
  w.authority.pollAt = w.clock.now() + DAY;
  await w.route('blog.example.com');
  await w.pass(11 * MINUTE);
  assert.equal(w.report('blog.example.com').state, 'valid');
});

test('orders: the waits grow while the authority knows the account but takes no order', async () => {
  const w = await World.create();
  w.authority.intercept = (call) => {
    if (call === 'placeOrder') throw new AuthorityFailure('unavailable', 'it answers 503');
  };
  await w.route(SHOP);
  await w.pass(10 * MINUTE);
  assert.equal(w.authority.count('placeOrder'), 6);
});

test('orders: a staging area replaces no certificate of another authority', async () => {
  const w = await World.create();
  await w.route(SHOP);
  await w.pass(MINUTE);
  const { issued } = must(w.record(SHOP), 'its record');
  await w.set({ directory: 'https://staging.ca.test/directory' });
  await w.route(SHOP, 'trial.example.com');
  await w.pass(MINUTE);
  assert.deepEqual([w.record(SHOP)?.issued, w.report('trial.example.com').issuer], [issued, 'staging.ca.test']);
  assert.match(w.report(SHOP).problem, /not renewed while/);
  await w.set({ directory: DIRECTORY });
  await w.pass(MINUTE);
  assert.deepEqual([w.authority.count('placeOrder'), w.report('trial.example.com').issuer], [3, 'ca.test']);
});

test("orders: neither does Google's, which has another word in its name", async () => {
  const w = await World.create();
  await w.route(SHOP);
  await w.pass(MINUTE);
  const { issued } = must(w.record(SHOP), 'its record');
  await w.set({ directory: 'https://dv.acme-v02.test-api.pki.goog/directory' });
  await w.pass(MINUTE);
  assert.deepEqual(w.record(SHOP)?.issued, issued);
});

test("orders: a user's former certificate is kept until there is another, whatever else changes", async () => {
  const w = await World.create();
  const { leaf, key } = await ownCertificate([SHOP], w.clock.now(), 30 * DAY);
  const object = makeSecret({ id: 's', spec: { name: 's', data: Buffer.from(leaf + key) } });
  await w.store.update(() => [{ action: 'create', kind: 'secret', object }]);
  await w.route({ host: SHOP, tls: 'secret', secret_id: 's', secret_name: 's' });
  w.dns.set(SHOP, []);
  await w.route(SHOP);
  await w.pass(SECOND);
  await w.route(SHOP);
  await w.pass(MINUTE);
  const kept = must(w.record(SHOP)?.issued, 'a certificate');
  assert.ok('pem' in validateSitePem(Buffer.from(kept.chain + kept.key), SHOP, w.clock.now()));
  assert.equal(w.report(SHOP).issuer, 'a former secret');
  w.dns.delete(SHOP);
  await w.pass(MINUTE);
  assert.equal(w.report(SHOP).issuer, 'ca.test');
});
