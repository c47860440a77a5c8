import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, globalAgent, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { swarmError } from '../lib/errors.js';
import { EngineClient, EngineFailure } from './client.js';
import { VersionNegotiator } from './version-choice.js';

test('engine client: requests share a connection of the client, without the timeout of the global agent', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'engine-client-'));
  const socket = join(folder, 'engine.sock');
  let connections = 0;
  const engine = createServer((_, response) => response.end('{"a":1}')).on('connection', () => connections++);
  await new Promise<void>((resolve) => engine.listen(socket, resolve));
  t.after(() => {
    engine.close();
    rmSync(folder, { recursive: true });
  });
  const shared = t.mock.method(globalAgent, 'createConnection', () => assert.fail('by the shared agent'));
  const client = new EngineClient(`unix://${socket}`);
  for (let i = 0; i < 3; i++) assert.deepEqual(await client.get('/info'), { a: 1 });
  assert.deepEqual([connections, shared.mock.callCount()], [1, 0]);
});

/** Starts an engine on loopback. Returns its address. */
async function engineWith(t: TestContext, answer: RequestListener): Promise<string> {
  const engine = createServer(answer).listen(0, '127.0.0.1');
  await once(engine, 'listening');
  t.after(() => engine.close().closeAllConnections());
  return `tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`;
}

test('engine client: a refusal is an error for get, and an answer for ask and find', async (t) => {
  const client = new EngineClient(await engineWith(t, (_, answer) => answer.writeHead(404).end('{"message":"no"}')));
  await assert.rejects(client.get('/volumes/a'), { statusCode: 404, message: 'no' });
  assert.equal((await client.fetch('GET', '/volumes/a')).status, 404);
  assert.equal(await client.find('/volumes/a'), undefined);
});

test('engine client: a request is repeated if its kept connection closes, unless the guard refuses by then', async (t) => {
  const seen: string[] = [];
  const addr = await engineWith(t, ({ url = '', socket }, response) => {
    if (url === '/first' || seen.includes(url)) response.end('{}');
    else socket.destroy();
    seen.push(url);
  });
  const stopped = swarmError('ENGINE_UNREACHABLE', { addr, detail: 'it is stopped' });
  const guard = () => (seen.includes('/stop') ? Promise.reject(stopped) : Promise.resolve());
  const client = new EngineClient(addr, { guard });
  await client.find('/first');
  assert.deepEqual(await client.find('/again'), {});
  await assert.rejects(client.find('/stop'), stopped);
  assert.deepEqual(seen, ['/first', '/again', '/again', '/stop']);
});

test('engine client: a body of bytes is sent again whole after the engine has refused the version', async (t) => {
  const addr = await engineWith(t, (request, response) => {
    const message = 'client version 1.41 is too old. Minimum supported API version is 1.44';
    if (request.url === '/_ping') response.setHeader('Api-Version', '1.41').end();
    else if (request.url === '/v1.44/load') request.pipe(response);
    else response.writeHead(400).end(JSON.stringify({ message }));
  });
  const client = new EngineClient(addr, { version: VersionNegotiator.forTasks(new EngineClient(addr)) });
  assert.equal(await client.post('/load', { body: Buffer.from('an archive') }), 'an archive');
});

test('the error of a failed mount has no password', () => {
  const failure = (data: string) =>
    new EngineFailure(500, `mount //nas/a:/b, data: ${data}: permission denied`).message;
  assert.match(failure('user=ana,password=a,,b c,vers=3'), /data: user=ana,password=\*+,vers=3: permission denied$/);
  assert.match(failure('secret=AQ=='), /data: secret=\*+: permission denied$/);
});
