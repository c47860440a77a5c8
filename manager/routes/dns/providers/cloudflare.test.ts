import assert from 'node:assert/strict';
import test from 'node:test';
import { adviseOnDnsName } from '../../../../model/dns/advice.js';
import { buildTxtRecord } from '../provider.js';
import { providerAt, providerSuite, signal, ZONE } from '../provider.suite.js';
import { CloudflareStandIn } from '../testing/cloudflare.js';
import { record } from '../testing/fake-provider.js';
import { DnsWorld } from '../testing/world.js';

providerSuite('cloudflare', async (t) => {
  const { api, access } = await CloudflareStandIn.start(t);
  api.put(`old.${ZONE}`, 'CNAME', 'elsewhere.example.net');
  api.put(`mail.${ZONE}`, 'MX', 'mx.example.net');
  const lookUp = (name: string, type: string) =>
    api.entries.flatMap((one) => (one.name === name && one.type === type ? one.content.replace(/"/g, '') : [])).sort();
  return { access, wrongSecret: 'another-token-9876543210', lookUp };
});

test('cloudflare: reads all pages, also smaller ones than it asked for, and TXT without quotes', async (t) => {
  const { api, access } = await CloudflareStandIn.start(t);
  for (let n = 0; n < 250; n++) api.put(`h${n}.${ZONE}`, 'A', '192.0.2.1');
  api.put(ZONE, 'TXT', 'v=spf1 -all');
  const provider = await providerAt(access);
  const records = await provider.list(signal);
  assert.equal(records.length, 251);
  assert.deepEqual(records.at(-1), buildTxtRecord(ZONE, 'v=spf1 -all'));
  await provider.change({ remove: records.slice(-60), add: [] }, signal);
  assert.equal(api.entries.length, 191);
});

test('cloudflare: a rate limit in the middle of the pages gives no half list, and says how long to wait', async (t) => {
  const { api, access } = await CloudflareStandIn.start(t);
  for (let n = 0; n < 250; n++) api.put(`h${n}.${ZONE}`, 'A', '192.0.2.1');
  api.allowance = 2;
  const provider = await providerAt(access);
  await assert.rejects(provider.list(signal), { kind: 'unavailable', retryAfter: 42_000 });
  api.accident = [429, '<html>'];
  await assert.rejects(provider.list(signal), { kind: 'unavailable', retryAfter: 300_000 });
});

test('cloudflare: each error has its kind and its cause, and a refused batch changes nothing', async (t) => {
  const { api, access } = await CloudflareStandIn.start(t);
  api.put(`www.${ZONE}`, 'CNAME', 'elsewhere.example.net');
  const provider = await providerAt(access);
  const add = (...texts: string[]) => provider.change({ remove: [], add: texts.map((text) => record(text)) }, signal);
  await assert.rejects(add(`a.${ZONE} A 192.0.2.1`, `www.${ZONE} A 192.0.2.1`), { kind: 'refused', message: /CNAME/ });
  assert.equal(api.entries.length, 1);
  const short = provider.change({ remove: [], add: [record(`a.${ZONE} A 192.0.2.1`, { ttl: 30 })] }, signal);
  await assert.rejects(short, { kind: 'refused', message: /Invalid TTL \(code 9021\)/ });
  api.mayEdit = false;
  await assert.rejects(add(`a.${ZONE} A 192.0.2.1`), { kind: 'denied', message: /does not accept the token/ });
  await assert.rejects((await providerAt({ ...access, secret: 'short' })).list(signal), { kind: 'denied' });
  for (const accident of [
    [502, '<html>Bad gateway'],
    [403, '<html>A challenge for browsers'],
    [200, { success: true, result: null }],
    [200, { success: true, result: [{}] }],
    [301, '', { location: access.server }],
  ] as const) {
    api.accident = [accident[0], accident[1], accident[2] ?? {}];
    await assert.rejects(provider.list(signal), { kind: 'unavailable' });
  }
});

test('cloudflare: a proxied name stays proxied when it is taken and when a node dies, and is not written again', async (t) => {
  const { api, access } = await CloudflareStandIn.start(t);
  const [www, shop] = [`www.${ZONE}`, `shop.${ZONE}`];
  api.put(www, 'A', '192.0.2.80', { proxied: true, ttl: 1 });
  const provider = await providerAt(access);
  const world = await DnsWorld.start(t);
  await world.route('web', `${www} ${shop}`);
  const at = (name: string) => api.entries.flatMap((one) => (one.name === name ? `${one.content} ${one.proxied}` : []));
  const records = (await provider.list(signal)).filter(({ name }) => name === www);
  await world.roundAt(provider, { takeovers: [{ name: www, records }] });
  await world.setNode(1, 'down');
  await world.pass(5_000);
  await world.roundAt(provider);
  assert.deepEqual(at(www), ['192.0.2.2 true', '192.0.2.3 true']);
  assert.deepEqual(at(shop), ['192.0.2.2 false', '192.0.2.3 false']);
  const batches = api.batches.length;
  await world.roundAt(provider);
  assert.equal(api.batches.length, batches);

  await world.roundAt(provider, { spec: { ...world.zone.spec, ttl: 300 } });
  const { deletes, patches = [], posts } = api.batches.at(-1) ?? {};
  assert.deepEqual(
    [deletes, patches.map(({ name, ttl }) => `${name} ${ttl}`), posts],
    [[], [`${shop} 300`, `${shop} 300`], []],
  );
});

test('cloudflare: a proxied name that the free certificate does not cover gets a warning', async (t) => {
  const { access } = await CloudflareStandIn.start(t);
  for (const proxied of [true, false]) {
    const world = await DnsWorld.start(t, { access, proxied });
    await world.route('web', `${ZONE} www.${ZONE} pr-7.preview.${ZONE}`);
    const advice = world.zone.status.names.map(adviseOnDnsName).filter(Boolean).join('\n');
    assert.match(advice, proxied ? /^pr-7.preview.* covers only one level of subdomains.*$/ : /^$/);
  }
});
