import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import test, { type TestContext } from 'node:test';
import dns, { type Answer, type Packet } from 'dns-packet';
import { SimClock } from '../../../../lib/clock.js';
import { freePort } from '../../../../lib/testing/free-port.js';
import { PublicDnsResolver } from './name-servers.js';

const NAME = '_acme-challenge.example.com';
const [INNER, TOP, FIRST, SECOND] = ['127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.4'];
const NEVER = new AbortController().signal;

const own = (...answers: Answer[]): Packet => ({ flags: dns.AUTHORITATIVE_ANSWER, answers });
const ns = (name: string, data: string): Answer => ({ name, type: 'NS', data });
const a = (name: string, data: string): Answer => ({ name, type: 'A', data });
/** The second server has no glue. */
const DELEGATION: Packet = {
  authorities: [ns('example.com', 'ns1.example.com'), ns('example.com', 'ns2.example.net')],
  additionals: [a('ns1.example.com', FIRST)],
};
/** The host's resolver, which has an example.com of its own. */
const INNER_RECORDS: Answer[] = [
  ns('com', 'a.top.test'),
  a('a.top.test', TOP),
  a('ns2.example.net', SECOND),
  ns('example.com', 'ns1.example.com'),
  a('ns1.example.com', INNER),
  { name: NAME, type: 'CNAME', data: 'inner.example.com' },
];

/** `replies`: by the address of the server. A buffer is sent as it is. */
async function ask(t: TestContext, replies: Record<string, Packet | Buffer>) {
  const port = await freePort();
  const inner = createSocket('udp4', (query, from) => {
    const { id, questions = [] } = dns.decode(query);
    const answers = INNER_RECORDS.filter(({ name, type }) => name === questions[0]?.name && type === questions[0].type);
    inner.send(dns.encode({ id, type: 'response', questions, answers }), from.port, from.address);
  });
  await once(inner.bind(0, INNER), 'listening');
  t.after(() => inner.close());
  for (const [address, reply] of Object.entries(replies)) {
    const bytes = Buffer.isBuffer(reply) ? reply : dns.streamEncode({ type: 'response', ...reply });
    const server = createServer((socket) => socket.once('data', () => socket.end(bytes)));
    await once(server.listen(port, address), 'listening');
    t.after(() => server.close());
  }
  const resolver = `${INNER}:${inner.address().port}`;
  return new PublicDnsResolver(new SimClock(), { port, resolver }).queryAll(NAME, NEVER);
}

test('name servers: the delegation leads to all public ones, whatever the inner zone says', async (t) => {
  const told = await ask(t, {
    [INNER]: own({ name: NAME, type: 'TXT', data: 'inner' }),
    [TOP]: DELEGATION,
    [FIRST]: own(
      { name: NAME.toUpperCase(), type: 'TXT', data: ['one', 'value'] },
      { name: NAME, type: 'TXT', data: 'b' },
    ),
    [SECOND]: own(
      { name: NAME, type: 'CNAME', data: 'Other.example.net' },
      { name: 'other.example.net', type: 'TXT', data: 'c' },
    ),
  });
  assert.deepEqual(told, [
    { server: 'ns1.example.com', alias: undefined, texts: ['onevalue', 'b'] },
    { server: 'ns2.example.net', alias: 'other.example.net', texts: [] },
  ]);
});

test('name servers: those that are off, send nonsense or delegate in a circle do not count', async (t) => {
  assert.deepEqual(await ask(t, {}), []);
  assert.deepEqual(await ask(t, { [TOP]: DELEGATION, [FIRST]: Buffer.from('SSH-2.0'), [SECOND]: DELEGATION }), []);
});
