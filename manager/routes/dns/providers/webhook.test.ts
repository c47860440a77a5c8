import assert from 'node:assert/strict';
import test from 'node:test';
import { providerAt, providerSuite, signal, ZONE } from '../provider.suite.js';
import { record } from '../testing/fake-provider.js';
import { serveJson, type Answer } from '../testing/json-server.js';
import { serveWebhook } from '../testing/webhook.js';

providerSuite('webhook', async (t) => {
  const { zone, access } = await serveWebhook(t, 'token-of-the-hook');
  zone.records = [record(`old.${ZONE} CNAME elsewhere.example.net`), record(`mail.${ZONE} MX mx.example.net`)];
  const lookUp = (name: string, type: string) =>
    zone.records.flatMap((one) => (one.name === name && one.type === type ? one.value : [])).sort();
  return { access, wrongSecret: 'a-wrong-token-for-it', lookUp };
});

test('webhook: takes records as zone files write them, and takes no other answer for an empty zone', async (t) => {
  const records = [{ name: 'WWW.Example.com.', type: 'aaaa', value: '2001:DB8:0::1', ttl: 60 }];
  let answer: Answer = [200, `\uFEFF${JSON.stringify({ records })}`];
  const provider = await providerAt({ provider: 'webhook', server: await serveJson(t, () => answer), secret: 'token' });
  assert.deepEqual(await provider.list(signal), [record(`www.${ZONE} AAAA 2001:db8::1`)]);
  for (const body of ['', 'ok', {}, [], { records: null }, { records: [{ name: 'www' }] }]) {
    answer = [200, body];
    await assert.rejects(provider.list(signal), { kind: 'unavailable' });
  }
  answer = [200, { records: [{ ...records[0], name: 'www' }] }];
  await assert.rejects(provider.list(signal), /must list whole names/);
  answer = [503, { error: 'x'.repeat(9_000) }, { 'retry-after': '99999' }];
  await assert.rejects(provider.list(signal), { kind: 'unavailable', retryAfter: 300_000, message: /^.{1,200}$/ });
});
