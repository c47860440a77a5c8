import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { serveNames } from '../../../e2e/routes/name-server.js';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { freePort } from '../../../lib/testing/free-port.js';
import { HttpChallengeProbe } from './probe.js';

const HERE = '127.0.0.1';
const { signal } = new AbortController();

test('probe: tells a name without addresses from a name server that fails', async () => {
  const port = await freePort();
  const probe = new HttpChallengeProbe(new SimClock(), { nameServer: `${HERE}:${port}` });
  const own = new Map([['shop.test', ['2001:db8::1', '192.0.2.2', '192.0.2.1']]]);
  const stop = await serveNames(
    { own },
    {
      host: HERE,
      port,
    },
  );
  try {
    assert.deepEqual(await probe.resolve('shop.test', signal), ['192.0.2.1', '192.0.2.2', '2001:db8::1']);
    assert.deepEqual(await probe.resolve('blog.test', signal), []);
  } finally {
    stop();
  }
  assert.ok('failure' in (await probe.resolve('shop.test', signal)));
});

test('probe: only the token with the thumbprint is right, and no answer takes long or much memory', async (t) => {
  const [port, clock] = [await freePort(), new SimClock()];
  const probe = new HttpChallengeProbe(clock, { port });
  const ask = (host: string, thumbprint = 'ours') => probe.requestChallenge(HERE, { host, thumbprint }, signal);
  assert.deepEqual(await ask('shop.test'), { is: 'silent', how: 'refuses connections on port 80' });
  const server = createServer(({ url = '', headers: { host } }, answer) => {
    if (host === 'shop.test') answer.end(`${url.replace('/.well-known/acme-challenge/', '')}.ours\n`);
    if (host === 'moved.test') answer.writeHead(301, { location: '/' }).end();
    if (host === 'endless.test') answer.write('x'.repeat(10_000));
  });
  await once(server.listen(port, HERE), 'listening');
  t.after(() => server.close().closeAllConnections());
  assert.deepEqual(await ask('shop.test'), { is: 'right' });
  assert.equal((await ask('shop.test', 'another')).is, 'wrong');
  assert.equal((await ask('endless.test')).is, 'wrong');
  assert.match(JSON.stringify(await ask('moved.test')), /wrong.*status 301/);
  const silent = ask('silent.test');
  await once(server, 'request');
  await clock.advance(limits.name_check_ms);
  assert.deepEqual(await silent, { is: 'silent', how: 'does not answer the leader on port 80' });
});
