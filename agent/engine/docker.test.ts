import { once } from 'node:events';
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { formatRfc3339, SimClock, SystemClock } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { isPullStillRunning, isRegistryUnreachable } from '../task/images.js';
import { DockerEngine } from './docker.js';

/* e2e/scenarios/docker-tools/engine.e2e.ts tests a real engine with the common suite. The tests here need none. */

test('docker engine: ENGINE_UNREACHABLE names the address if nothing listens there', async () => {
  const engine = new DockerEngine({ addr: 'unix:///nonexistent/docker.sock', clock: new SystemClock() });
  await assert.rejects(
    engine.info(),
    (error) => hasCode(error, 'ENGINE_UNREACHABLE') && String(error).includes('unix:///nonexistent/docker.sock'),
  );
});

test('docker engine: an address with another scheme is refused', () => {
  const make = () => new DockerEngine({ addr: 'ssh://host', clock: new SystemClock() });
  assert.throws(make, (error) => hasCode(error, 'INVALID_FIELD'));
});

test('docker engine: an event stream that is cut off in the middle of a line ends with a reason', async (t) => {
  const server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'application/json' });
    const text = '{"Action":"die","Actor":{"ID":"c1","Attributes":{"exitCode":"3"}}}\n{"Action":"d';
    response.write(text, () => response.socket?.end());
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  const seen: unknown[] = [];
  const reason = await new Promise<Error>((resolve, reject) => {
    engine.watchEvents({}, (event) => seen.push(event.exitCode), resolve).catch(reject);
  });
  assert.deepEqual(seen, [3]);
  assert.ok(hasCode(reason, 'ENGINE_UNREACHABLE'));
});

test('docker engine: an engine that never answers is ENGINE_UNREACHABLE after a timeout', async (t) => {
  const server = createServer(() => undefined);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({
    addr: `tcp://127.0.0.1:${port}`,
    clock: new SystemClock(),
    timeouts: { read: 50, write: 50 },
  });
  const looks = [
    () => engine.info(),
    () => engine.listContainers({}),
    () => engine.inspectContainer('c1'),
    () => engine.startContainer('c1'),
    () => engine.removeContainer('c1'),
  ];
  for (const look of looks) {
    await assert.rejects(
      look(),
      (error) => hasCode(error, 'ENGINE_UNREACHABLE') && /failed: no answer for 0\.05 s/.test(String(error)),
    );
  }
});

test('docker engine: an image that a container uses is kept, and any other reason is an error', async (t) => {
  const server = createServer(({ method, url = '' }, response) => {
    response.setHeader('api-version', '1.41');
    if (method !== 'DELETE') return response.end('{}');
    return response.writeHead(url.includes('used') ? 409 : 500).end('{"message": "input/output error"}');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  assert.equal(await engine.removeImage('used@sha256:1'), false);
  await assert.rejects(engine.removeImage('web@sha256:1'), /input\/output error/);
});

test('docker engine: each inspection opens a new connection, which an engine refuses while it shuts down', async (t) => {
  const server = createServer((request, response) => {
    response.setHeader('api-version', '1.41');
    response.end('{}');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const sockets: string[] = [];
  server.on('request', ({ url, socket }) => url?.endsWith('/c1/json') && sockets.push(String(socket.remotePort)));
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  for (let i = 0; i < 3; i++) await assert.rejects(engine.inspectContainer('c1')); // the answer has no state
  assert.equal(new Set(sockets).size, 3, 'one connection for each call');
});

test('docker engine: setting the host’s clock back does not make a container look as if it ended with its engine', async (t) => {
  const clock = new SimClock();
  const Created = formatRfc3339(clock.now());
  const server = createServer((request, response) => {
    const State = { Status: 'exited', Running: false, ExitCode: 0, FinishedAt: formatRfc3339(clock.now() - 1_000) };
    const container = { Id: 'c1', State, Config: { Labels: {} }, HostConfig: {}, NetworkSettings: {} };
    response.end(JSON.stringify(request.url?.endsWith('/c1/json') ? container : { Created }));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock });
  assert.equal((await engine.inspectContainer('c1')).endedWithEngine, true);
  clock.adjust(-3_600_000);
  assert.equal((await engine.inspectContainer('c1')).endedWithEngine, false);
});

test('docker engine: a pull without progress ends; a slow one continues', async (t) => {
  const clock = new SimClock();
  /** Called whenever the client begins to wait for the next line of a pull. */
  let onWait: (() => Promise<void>) | undefined;
  const after = clock.after.bind(clock);
  t.mock.method(clock, 'after', (ms: number, run: () => void) => {
    const act = onWait;
    if (ms === 1000 && act) setImmediate(() => void act());
    return after(ms, run);
  });
  const server = createServer((request, response) => {
    if (!request.url?.includes('/images/create')) return void response.end('OK');
    let left = 5; // in total longer than the limit
    onWait = async () => {
      if (request.url?.includes('stuck')) return clock.advance(1000);
      await clock.advance(900);
      if (left-- > 0) return void response.write('{"status":"Downloading"}\n');
      onWait = undefined;
      response.end();
    };
    response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock, timeouts: { pull: 1000 } });
  await engine.pullImage('slow:1', '');
  await assert.rejects(
    engine.pullImage('stuck:1', ''),
    (error) => hasCode(error, 'ENGINE_UNREACHABLE') && /no progress for 1 s/.test(String(error)),
  );
});

test('docker engine: a registry that never answers a pull is reported as the reason', async (t) => {
  const clock = new SimClock();
  // Engines do not even send a status before the registry has answered.
  const server = createServer((request, response) => {
    if (request.url === '/_ping') response.end('OK');
    else setImmediate(() => void clock.advance(600_000));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.closeAllConnections());
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock });
  await assert.rejects(
    engine.pullImage('a:1', ''),
    (error) => hasCode(error, 'IMAGE_NOT_FOUND') && isRegistryUnreachable(error) && !isPullStillRunning(error),
  );
  assert.equal(clock.next(), undefined);
});

test('docker engine: sends credentials with the padding that engines require; returns the registry’s digest and known platforms', async (t) => {
  const asked: [string, unknown][] = [];
  const server = createServer((request, response) => {
    if (request.url !== '/_ping') asked.push([request.url ?? '', request.headers['x-registry-auth']]);
    const Platforms = [{ architecture: 'arm64', os: 'linux' }, { architecture: 'unknown', os: 'unknown' }, {}];
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ Descriptor: { digest: 'sha256:ab' }, Platforms }));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  assert.deepEqual(await engine.distribution('reg:5000/a/b:1', 'YQ-_'), {
    digest: 'sha256:ab',
    platforms: [{ architecture: 'arm64', os: 'linux' }],
  });
  await engine.distribution('x', '');
  await engine.distribution('y', 'YWI');
  await engine.pullImage('z:1', 'YQ');
  await engine.pullImage('reg:5000/z', '');
  await engine.pullImage('reg:5000/z:1@sha256:ab', '');
  assert.deepEqual(asked, [
    ['/distribution/reg:5000/a/b:1/json', 'YQ-_'],
    ['/distribution/x/json', undefined],
    ['/distribution/y/json', 'YWI='],
    ['/images/create?fromImage=z&tag=1', 'YQ=='],
    ['/images/create?fromImage=reg%3A5000%2Fz&tag=latest', undefined],
    ['/images/create?fromImage=reg%3A5000%2Fz%3A1&tag=sha256%3Aab', undefined],
  ]);
});

test('docker engine: uses the newest API version that both sides support, also after the engine was replaced', async (t) => {
  const asked: string[] = [];
  let [newest, least] = ['1.41', '1.24'];
  const server = createServer((request, response) => {
    const url = request.url ?? '';
    const [, version = newest] = /^\/v([\d.]+)\//.exec(url) ?? [];
    const [own, lowest] = [Number(version.slice(2)), Number(least.slice(2))];
    if (url !== '/_ping') asked.push(url);
    response.setHeader('api-version', newest);
    if (own < lowest) {
      const message = `client version ${version} is too old. Minimum supported API version is ${least}, please upgrade`;
      response.writeHead(400, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
    } else response.writeHead(200, { 'content-type': 'application/json' }).end('[]');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const open = () => new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  const engine = open();
  await engine.listNetworks();
  await engine.listNetworks();
  [newest, least] = ['1.60', '1.44'];
  await engine.listNetworks();
  await engine.removeNetwork('n1');
  await open().listNetworks();
  assert.deepEqual(asked, [
    '/v1.41/networks',
    '/v1.41/networks',
    '/v1.41/networks',
    '/v1.44/networks',
    '/v1.44/networks/n1',
    '/v1.51/networks',
  ]);
});

test('docker engine: a failed pull returns the registry’s reason, from either of the two fields that engines use', async (t) => {
  const lines = ['{"errorDetail":{"message":"denied: new"}}', '{"error":"denied: old"}'];
  const server = createServer((request, response) => response.end(request.url === '/_ping' ? 'OK' : lines.shift()));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  for (const reason of [/denied: new/, /denied: old/])
    await assert.rejects(
      engine.pullImage('a:1', ''),
      (error) => hasCode(error, 'IMAGE_NOT_FOUND') && reason.test(String(error)),
    );
});

test('docker engine: a log that the engine cannot read to its end yields the lines before that, then an error', async (t) => {
  const TIME = '2026-01-02T03:04:05.000000000Z';
  const frame = (stream: number, text: string) =>
    Buffer.from([stream, 0, 0, 0, 0, 0, 0, text.length, ...Buffer.from(text)]);
  const server = createServer((request, response) => {
    const container = { State: { Status: 'running', Running: true }, Config: {}, HostConfig: {}, NetworkSettings: {} };
    if (!request.url?.includes('/logs')) return response.end(JSON.stringify(container));
    return response.end(Buffer.concat([frame(1, `${TIME} a\n`), frame(3, 'Error grabbing logs: unexpected EOF\n')]));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  const lines: string[] = [];
  const read = async (): Promise<void> => {
    const query = { follow: false, tail: -1, since: '', stdout: true, stderr: true };
    for await (const batch of engine.logs('c1', query, new AbortController().signal))
      lines.push(...batch.map(({ data }) => data.toString()));
  };
  await assert.rejects(read(), (error) => hasCode(error, 'ENGINE_REFUSED') && /unexpected EOF/.test(String(error)));
  assert.deepEqual(lines, ['a']);
});

test('docker engine: the runtime is down if the engine no longer lists containerd', async (t) => {
  let Components = [{ Name: 'Podman Engine' }];
  const server = createServer((_, response) => response.end(JSON.stringify({ Components })));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const engine = new DockerEngine({ addr: `tcp://127.0.0.1:${port}`, clock: new SystemClock() });
  await engine.pingRuntime();
  Components = [{ Name: 'Engine' }, { Name: 'containerd' }];
  await engine.pingRuntime();
  Components = [{ Name: 'Engine' }];
  await assert.rejects(engine.pingRuntime(), /containerd failed: it is not running/);
});
