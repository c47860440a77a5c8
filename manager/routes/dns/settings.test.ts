import assert from 'node:assert/strict';
import test from 'node:test';
import { ADDRESS_LABEL } from '../../../model/dns/addresses.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { DnsAccessInput } from '../../../proto/gen/swarm/v1/DnsAccess.js';
import type { DnsZoneSpecInput } from '../../../proto/gen/swarm/v1/DnsZoneSpec.js';
import { makeNode } from '../../../proto/objects.js';
import { validateNodeSpec } from '../../rules/validate/node-spec.js';
import { callAs } from '../../testing/roles.js';
import { normalizeZoneSpec } from './settings.js';
import { DnsWorld } from './testing/world.js';

const SECRET = 'c2VjcmV0+/8=';
const checked = (access: DnsAccessInput, more: DnsZoneSpecInput = {}) =>
  normalizeZoneSpec(
    makeDnsZone({ spec: { name: 'example.com', access: { secret: SECRET, ...access }, ...more } }).spec,
  );
const NAME_SERVER = { provider: 'rfc2136', server: 'ns', secret: `swarm:${SECRET}` } as const;

test('settings: keys, tokens, servers and names are taken as people have them', () => {
  for (const secret of [
    `key "Swarm." {\r\n\talgorithm HMAC-SHA256;\r\n\tsecret "${SECRET}";\r\n};\r\n`,
    `# hmac-sha256:swarm:${SECRET}\nkey:\n  - id: swarm\n    algorithm: hmac-sha256\n    secret: ${SECRET}\n`,
    ` hmac-sha256:swarm:${SECRET}\n`,
    `swarm:${SECRET}`,
  ])
    assert.equal(checked({ ...NAME_SERVER, secret }).access.secret, `hmac-sha256:swarm:${SECRET}`);
  const servers = { ns: 'ns:53', 'ns:5353': 'ns:5353', '2001:db8::1': '[2001:db8::1]:53', '[::1]:54': '[::1]:54' };
  for (const [server, stored] of Object.entries(servers))
    assert.equal(checked({ ...NAME_SERVER, server }).access.server, stored);
  assert.equal(checked({ secret: 'Bearer abc\r\n' }).access.secret, 'abc');
  assert.equal(checked({}, { name: ' Bücher.Example. ' }).name, 'xn--bcher-kva.example');
});

test('settings: a refusal names its cause, and never the credential', () => {
  const cases: [DnsAccessInput, DnsZoneSpecInput, RegExp][] = [
    [{ secret: ' \n' }, {}, /credential is empty/],
    [{ secret: `${SECRET}\nmore` }, {}, /one word/],
    [{ secret: SECRET.repeat(999) }, {}, /at most 4096 bytes/],
    [{ provider: 'webhook' }, {}, /needs --server/],
    [{ provider: 'webhook', server: `https://me:${SECRET}@hook` }, {}, /without a user/],
    [{ ...NAME_SERVER, server: 'https://ns' }, {}, /HOST or HOST:PORT/],
    [{ ...NAME_SERVER, secret: SECRET }, {}, /a TSIG key is/],
    [{ ...NAME_SERVER, secret: `hmac-md5:swarm:${SECRET}` }, {}, /algorithm/],
    [{ ca_certificate: SECRET }, {}, /PEM/],
    [NAME_SERVER, { proxied: true }, /only Cloudflare/],
    [{}, { ttl: 5 }, /from 30 seconds/],
    [{}, { name: '*.example.com' }, /cannot be a wildcard/],
    [{}, { names: ['swarm'] }, /a whole name in the zone/],
    [{}, { keeps: 'names' }, /--name/],
  ];
  for (const [access, more, cause] of cases)
    assert.throws(
      () => checked(access, more),
      ({ message }: Error) => cause.test(message) && !message.includes(SECRET),
      String(cause),
    );
});

test('settings: the stored credential is never sent to another server', async (t) => {
  const world = await DnsWorld.start(t);
  const access = { provider: 'cloudflare', server: 'http://127.0.0.1:9', secret: '', ca_certificate: '' } as const;
  await assert.rejects(world.update({ access }), /needs the credential again/);
  await assert.rejects(world.addZone({ name: 'Example.com' }), { code: 'DNS_ZONE_EXISTS' });
});

test('settings: a mistyped public address is refused, since it would take its node out of DNS', () => {
  const check = (value: string) => validateNodeSpec(makeNode({ spec: { labels: { [ADDRESS_LABEL]: value } } }).spec);
  for (const value of ['', 'none', '203.0.113.7, 2001:db8::7']) check(value);
  for (const value of ['my-router', '203.0.113.7/24', '0.0.0.0']) assert.throws(() => check(value), /IP addresses/);
});

test("settings: another user's update is a conflict, and the leader's writes are none", async (t) => {
  const world = await DnsWorld.start(t);
  const { id, version, spec } = world.api.get('Example.com.');
  const update = (ttl: number) =>
    world.api.update({ ref: id, version: version.index, spec: { ...spec, ttl } }, callAs('admin'));
  await world.route('web', 'shop.example.com');
  await update(120);
  await assert.rejects(update(300), { code: 'OUT_OF_DATE' });
});
