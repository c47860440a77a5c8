// Tier: rest
/** The leader's loop with its real client and checks, against Debian's pebble on loopback. No host of a lab is needed. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { HOUR, parseTime, SystemClock, type Millis } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SystemRandom } from '../../../lib/random.js';
import { freePort } from '../../../lib/testing/free-port.js';
import { createAcmeConnector } from '../../../manager/routes/certificates/acme/connect.js';
import { CertificateLoop } from '../../../manager/routes/certificates/certificate-loop.js';
import { HttpChallengeProbe } from '../../../manager/routes/certificates/probe.js';
import { Sites } from '../../../manager/routes/certificates/testing/sites.js';
import { findAcmeAccount } from '../../../model/route/settings.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { pebbleOf, startAuthority } from '../../routes/authority.js';

const HERE = '127.0.0.1';
const SHOP = 'shop.example.com';

class ShiftedClock extends SystemClock {
  shift: Millis = 0;

  override now(): Millis {
    return super.now() + this.shift;
  }
}

async function stage(t: TestContext, program: string, config: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'pebble-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const ports = { acme: await freePort(), dns: await freePort(), http: await freePort() };
  const pebble = await startAuthority({ program, folder, address: HERE, ports, config });
  const clock = new ShiftedClock();
  const sites = new Sites(clock);
  await sites.form([HERE], { directory: pebble.directory, ca_certificate: pebble.ca, email: 'ana@example.com' });
  const proxy = createServer(({ url = '' }, answer) => {
    const { view } = sites.store;
    answer.end(
      `${url.split('/').at(-1) ?? ''}.${findAcmeAccount(view.cluster(), view.issuers.values())?.thumbprint ?? ''}`,
    );
  });
  await once(proxy.listen(ports.http, HERE), 'listening');
  const probe = new HttpChallengeProbe(clock, { port: ports.http, nameServer: `${HERE}:${ports.dns}` });
  const basics = { store: sites.store, clock, random: new SystemRandom(), log: silentLog, onFatal: assert.ifError };
  const noZone = (): never => assert.fail('the swarm has no zone');
  let loop: CertificateLoop | undefined;
  const changeLeader = async (): Promise<void> => {
    await loop?.stop();
    loop = new CertificateLoop({
      ...basics,
      connect: createAcmeConnector(clock),
      probe,
      connectDns: noZone,
      nameServers: noZone,
    });
    loop.start();
  };
  t.after(async () => {
    await loop?.stop();
    pebble.stop();
    proxy.close();
  });
  await changeLeader();
  const issued = async (host: string, other = '') => {
    await until(`${host} has a certificate`, () => (sites.record(host)?.issued?.chain ?? other) !== other);
    return must(sites.record(host)?.issued, 'a certificate');
  };
  const says = (host: string, problem: RegExp) =>
    until(`${host} says ${problem.source}`, () => problem.test(sites.report(host).problem));
  return { pebble, sites, clock, changeLeader, issued, says };
}

for (const release of ['installed', 'sid'] as const) {
  test(`ACME with pebble (${release}): an order goes on after its leader, and failures name their cause`, async (t) => {
    const program = await available(t, pebbleOf(release));
    if (!program) return;
    const { pebble, sites, changeLeader, issued, says } = await stage(t, program);
    await sites.route(SHOP);
    await says(SHOP, /has no address in DNS/);
    const lost = pebble.front.lose({ of: 'finalizations', lose: 'answer' });
    pebble.names.set(SHOP, [HERE]);
    await lost;
    const key = sites.record(SHOP)?.order?.key;
    await changeLeader();
    const certificate = await issued(SHOP);
    assert.equal(certificate.key, key);
    assert.match(new X509Certificate(certificate.chain).issuer, /Pebble/);
    const { accounts, orders, validations, finalizations } = pebble.front.counts;
    assert.deepEqual([accounts, orders, validations, finalizations], [1, 1, 1, 1]);

    await sites.set({ email: 'ben@example.com' });
    pebble.names.set('dead.example.com', ['127.0.0.2']);
    await sites.route(SHOP, 'dead.example.com');
    await says('dead.example.com', /127.0.0.2, which refuses connections on port 80; the authority could not validate/);

    await sites.set({ ca_certificate: pebble.root });
    await says('dead.example.com', /cannot reach https:.*Give its root with --acme-ca/);
  });
}

test('ACME with pebble (sid): external accounts, profiles, and advice on renewals', async (t) => {
  const program = await available(t, pebbleOf('sid'));
  if (!program) return;
  const eab_key = Buffer.alloc(32, 0xfb).toString('base64url');
  const { pebble, sites, clock, changeLeader, issued, says } = await stage(t, program, {
    externalAccountBindingRequired: true,
    externalAccountMACKeys: { ana: eab_key },
    profiles: { default: { validityPeriod: 90 * 24 * 3600 }, shortlived: { validityPeriod: 160 * 3600 } },
  });
  pebble.names.set(SHOP, [HERE]);
  await sites.route(SHOP);
  await says(SHOP, /needs an external account binding/);
  await sites.set({ eab_id: 'ana', eab_key: Buffer.alloc(32).toString('base64url') });
  await says(SHOP, /the authority answers: .*(JWS|binding)/i);
  await sites.set({ eab_key, profile: 'shortlived' });
  const first = await issued(SHOP);
  assert.equal(Math.round((parseTime(first.not_after) - parseTime(first.not_before)) / HOUR), 160);

  const suggestedWindow = { start: new Date(clock.now() - 2 * HOUR), end: new Date(clock.now() - HOUR) };
  const advice = {
    Certificate: new X509Certificate(first.chain).toString(),
    ARIResponse: JSON.stringify({ suggestedWindow }),
  };
  await pebble.manage('/set-renewal-info/', advice);
  clock.shift = 2 * HOUR;
  await changeLeader();
  await issued(SHOP, first.chain);
  assert.deepEqual(
    pebble.front.orders.map(({ replaces }) => replaces),
    [undefined, first.renewal_id],
  );
});
