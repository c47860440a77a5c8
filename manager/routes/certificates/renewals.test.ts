import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { DAY, HOUR, MINUTE, parseTime, SECOND } from '../../../lib/clock.js';
import { certificateCoversHost } from '../../../model/route/certificate-pem.js';
import { findIssuer } from '../../../model/route/certificate-report.js';
import { AuthorityFailure } from './authority.js';
import { World } from './testing/world.js';

const SHOP = 'shop.example.com';

async function withCertificate(lifetime = 90 * DAY): Promise<World> {
  const w = await World.create();
  w.authority.lifetime = lifetime;
  await w.route(SHOP);
  await w.pass(2 * SECOND);
  return w;
}
const issuedOf = (w: World, host = SHOP) => must(w.record(host)?.issued, 'a certificate');

for (const [name, lifetime, left] of [
  ['45 days', 45 * DAY, 15 * DAY],
  ['160 hours', 160 * HOUR, 80 * HOUR],
] as const) {
  test(`renewals: a certificate for ${name} is renewed with ${left / HOUR} hours left, and a new key`, async () => {
    const w = await withCertificate(lifetime);
    const first = issuedOf(w);
    await w.pass(parseTime(first.not_after) - left - w.clock.now() - SECOND);
    assert.equal(w.authority.orders.length, 1);
    await w.pass(5 * SECOND);
    assert.notEqual(issuedOf(w).key, first.key);
    assert.deepEqual(
      w.authority.orders.map(({ replaces }) => replaces),
      ['', first.renewal_id],
    );
  });
}

test('renewals: certificates for a day are renewed more than 5 times in a week', async () => {
  const w = await withCertificate(DAY);
  await w.pass(4 * DAY);
  assert.deepEqual([w.report(SHOP).state, w.authority.orders.length], ['valid', 9]);
});

test('renewals: a window in the past renews at once, but not more than 5 times in a week', async () => {
  const w = await withCertificate();
  w.authority.advice = { start: w.clock.now() - 2 * HOUR, end: w.clock.now() - HOUR, recheckAt: undefined };
  await w.pass(HOUR + MINUTE);
  assert.equal(w.authority.orders.length, 2);
  await w.pass(8 * HOUR);
  assert.deepEqual(
    [w.authority.orders.length, w.report(SHOP).problem],
    [5, 'it waits, since it got 5 certificates within a week'],
  );
});

test('renewals: the time is drawn once from the window, and advice is asked when the authority wants', async () => {
  const w = await withCertificate();
  const now = w.clock.now();
  w.authority.advice = { start: now + 2 * DAY, end: now + 3 * DAY, recheckAt: now + 7 * HOUR };
  await w.pass(2 * HOUR);
  const planned = parseTime(issuedOf(w).renew_at);
  assert.ok(planned >= now + 2 * DAY && planned <= now + 3 * DAY);
  w.authority.advice.recheckAt = undefined;
  await w.changeLeader();
  await w.pass(4 * HOUR);
  assert.equal(w.authority.count('fetchRenewalAdvice'), 1);
  await w.pass(2 * HOUR);
  assert.deepEqual([w.authority.count('fetchRenewalAdvice'), parseTime(issuedOf(w).renew_at)], [2, planned]);
});

test('renewals: no advice lets a certificate expire, and none that fails is a problem', async () => {
  const w = await withCertificate(10 * DAY);
  w.authority.failOnce('fetchRenewalAdvice', new AuthorityFailure('postponed', 'later'));
  w.authority.advice = { start: w.clock.now() + 20 * DAY, end: w.clock.now() + 21 * DAY, recheckAt: undefined };
  await w.pass(2 * HOUR);
  assert.equal(w.report(SHOP).problem, '');
  await w.pass(12 * HOUR);
  assert.equal(parseTime(issuedOf(w).not_after) - parseTime(issuedOf(w).renew_at), DAY);
});

test('renewals: an order is placed without "replaces" if the authority refuses that', async () => {
  const w = await withCertificate();
  w.authority.failOnce('placeOrder', new AuthorityFailure('refused', 'it is replaced already'));
  await w.changeLeader(61 * DAY);
  await w.pass(2 * SECOND);
  assert.deepEqual(
    w.authority.orders.map(({ replaces, state }) => [replaces, state]),
    [
      ['', 'valid'],
      ['', 'valid'],
    ],
  );
});

test('renewals: an old state recovers, with its expired certificates and an order that is gone', async () => {
  const w = await withCertificate();
  w.authority.pollAt = w.clock.now() + HOUR;
  const hosts = [SHOP, 'blog.example.com', 'own.test'];
  await w.route(SHOP, 'blog.example.com', { host: 'own.test', tls: 'internal' });
  await w.pass(SECOND);
  w.authority.orders.length = 0;
  await w.changeLeader(200 * DAY);
  assert.deepEqual(
    hosts.map((host) => w.report(host).state),
    ['expired', 'pending', 'expired'],
  );
  w.authority.pollAt = undefined;
  await w.pass(2 * SECOND);
  assert.deepEqual(
    hosts.map((host) => w.report(host).state),
    ['valid', 'valid', 'valid'],
  );
});

test("renewals: the cluster's own authority signs names and wildcards with one root", async () => {
  const w = await World.create();
  const hosts = ['wiki.lan', '*.apps.lan', `${'a'.repeat(63)}.example.lan`];
  await w.route(...hosts.map((host) => ({ host, tls: 'internal' }) as const));
  await w.pass();
  const first = issuedOf(w, 'wiki.lan');
  await w.changeLeader(60 * DAY);
  await w.pass();
  assert.notEqual(issuedOf(w, 'wiki.lan').chain, first.chain);
  const root = new X509Certificate(must(findIssuer('', w.store.view), 'an issuer').root);
  for (const host of hosts) {
    const leaf = new X509Certificate(issuedOf(w, host).chain);
    assert.ok(certificateCoversHost(leaf, host) && leaf.checkIssued(root) && leaf.verify(root.publicKey), host);
  }
  assert.equal(w.store.view.issuers.size, 1);
});
