// Tier: promises
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { startLocalKnot } from '../../../../e2e/routes/knot.js';
import { SimClock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { makeDnsZone } from '../../../../proto/dns-objects.js';
import { buildTxtRecord } from '../provider.js';
import { providerAt, providerSuite, signal, ZONE } from '../provider.suite.js';
import { connect as connectTo } from './rfc2136.js';

async function knotWith(t: TestContext, lines: readonly string[]) {
  const knot = await startLocalKnot(t, { [ZONE]: lines });
  return { knot, access: { provider: 'rfc2136', server: knot.server, secret: knot.key } as const };
}

providerSuite('rfc2136', async (t) => {
  const { knot, access } = await knotWith(t, ['OLD CNAME Elsewhere.example.net.', '@ MX 10 old']);
  const lookUp = async (name: string, type: string) => (await knot.lookUp(name, type)).map((v) => v.replace(/"/g, ''));
  return { access, wrongSecret: `hmac-sha256:swarm:${'A'.repeat(43)}=`, lookUp };
});

test('rfc2136: reads a zone of many signed messages, with types that it does not know', async (t) => {
  const hosts = Array.from({ length: 9_000 }, (_, n) => `host-${n} A 192.0.2.${n % 250}`);
  const { access } = await knotWith(t, [...hosts, 'odd TYPE65280 \\# 2 abcd', 'ssh SSHFP 9 9 abcd']);
  const records = await (await providerAt(access)).list(signal);
  assert.equal(records.filter(({ name }) => name.startsWith('host-')).length, hosts.length);
});

/** Stands between the client and the server, and changes the answers. */
async function relay(t: TestContext, server: string, change: (answer: Buffer) => Buffer | undefined) {
  const front = createServer((client) => {
    const back = connect(Number(server.split(':')[1]), '127.0.0.1');
    client.on('error', () => back.destroy()).pipe(back);
    back.on('data', (answer: Buffer) => {
      const changed = change(answer);
      if (changed) client.end(changed);
    });
  });
  t.after(() => front.close());
  await once(front.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(front.address() as AddressInfo).port}`;
}

test('rfc2136: believes no answer that is changed, unsigned, cut off or played again', async (t) => {
  const { access } = await knotWith(t, ['shop TXT "theirs"']);
  const through = async (change: (answer: Buffer) => Buffer) =>
    providerAt({ ...access, server: await relay(t, access.server, change) });
  const forged = await through((answer) =>
    Buffer.from(answer.toString('latin1').replace('theirs', 'theirz'), 'latin1'),
  );
  await assert.rejects(forged.list(signal), /wrong signature/);
  const unsigned = await through((answer) => answer.fill(0, 12, 14));
  await assert.rejects(unsigned.list(signal), /has no signature/);
  await assert.rejects((await through((answer) => answer.subarray(0, 40))).list(signal), /closed the connection/);
  let first: Buffer | undefined;
  const replayed = await through((answer) => (first ??= answer));
  await replayed.change({ remove: [], add: [buildTxtRecord(`a.${ZONE}`, '1')] }, signal);
  await assert.rejects(
    replayed.change({ remove: [], add: [buildTxtRecord(`a.${ZONE}`, '2')] }, signal),
    /wrong signature/,
  );
});

test('rfc2136: names a wrong clock, a name outside the zone, and a server that hangs', async (t) => {
  const { access } = await knotWith(t, []);
  const outside = (await providerAt(access)).change({ remove: [], add: [buildTxtRecord('example.org', 'x')] }, signal);
  await assert.rejects(outside, { kind: 'refused', message: /NOTZONE/ });
  const clock = new SimClock();
  const at = (server: string) =>
    connectTo(makeDnsZone({ spec: { name: ZONE, access: { ...access, server } } }).spec, clock);
  await assert.rejects(at(access.server).list(signal), /clocks .* differ/);
  const silent = await relay(t, access.server, () => void clock.advance(limits.dns_request_ms));
  await assert.rejects(at(silent).list(signal), { kind: 'unavailable', message: /no answer within 10 seconds/ });
});
