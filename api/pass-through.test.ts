import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { must } from '../lib/assert.js';
import { SystemClock, type Cancel, type Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { assertEvery } from '../lib/testing/every.js';
import { ask, stage } from './testing/api.js';

const json = { 'Content-Type': 'application/json' };

test('requests to the engine and its answers pass unchanged, in a version that the engine supports', async (t) => {
  const odd = Buffer.from([0, 255, 10, 13, 128]);
  const { socket, seen } = await stage(t, {
    engine: {
      'POST /images/load': (_, response, body) =>
        response.writeHead(201, 'Made', ['X-Odd', 'a', 'X-Odd', 'b']).end(body),
      'POST /containers/web/stop': (_, response) => response.writeHead(204).end(),
    },
  });
  const headers = { 'X-Many': ['one', 'two'] };
  const loaded = await ask(socket, 'POST /v1.50/images/load?quiet=1&x=%2F', { body: odd, headers });
  assert.deepEqual([loaded.status, loaded.headers['x-odd']], [201, 'a, b']);
  assert.equal(seen[0]?.url, '/v1.41/images/load?quiet=1&x=%2F');
  assert.deepEqual(seen[0].body, odd);
  const many = seen[0].rawHeaders.flatMap((name, i) =>
    name.toLowerCase() === 'x-many' ? [seen[0]?.rawHeaders[i + 1]] : [],
  );
  assert.deepEqual(many, ['one', 'two']);

  const stopped = await ask(socket, 'POST /containers/web/stop', { headers: { Connection: 'keep-alive' } });
  assert.deepEqual([stopped.status, stopped.headers.connection], [204, 'keep-alive']);
  assert.equal(seen[1]?.url, '/containers/web/stop');
  const named = seen[1].rawHeaders.map((name) => name.toLowerCase());
  assert.ok(!named.includes('transfer-encoding'), 'an engine takes chunks for a body that it does not want');
});

test('no request reaches the socket of an engine that its guard refuses', async (t) => {
  const guard = () => Promise.reject(swarmError('ENGINE_UNREACHABLE', { addr: 'here', detail: 'it is stopped' }));
  const { socket, atEngine } = await stage(t, { guard });
  const answers = [
    await ask(socket, 'GET /v1.41/images/json'),
    await ask(socket, 'GET /images/json'),
    await ask(socket, 'POST /session', { headers: { Connection: 'Upgrade', Upgrade: 'h2c' } }),
  ];
  for (const { text } of answers) assert.match(text, /it is stopped/);
  assert.equal(atEngine.size, 0);
});

const FILE = 'GET /containers/web/archive?path=%2Fa';

test('a file arrives complete and with the engine’s own headers, and then its connection closes', async (t) => {
  const bytes = Buffer.alloc(10_000_000, 'a file of many pieces ');
  const { socket, seen } = await stage(t, {
    engine: {
      'GET /containers/web/archive': (_, response) => {
        response.writeHead(200, { 'X-Docker-Container-Path-Stat': 'e30=' });
        for (let at = 0; at < bytes.length; at += 30_000) response.write(bytes.subarray(at, at + 30_000));
        response.end();
      },
    },
  });
  const { status, headers, text } = await ask(socket, FILE, { headers: { 'X-Name': 'ä', Connection: 'keep-alive' } });
  assert.deepEqual([status, headers['x-docker-container-path-stat'], headers.connection], [200, 'e30=', 'close']);
  assert.ok(text === bytes.toString());
  assert.ok(seen[0]?.rawHeaders.includes('ä'));
  assert.equal((await ask(socket, 'GET /v1.41/containers/none/archive')).status, 404);
});

test('a client notices that a file is incomplete, and an engine that its client has disconnected', async (t) => {
  const begin = (_: IncomingMessage, response: ServerResponse) => void response.write('the beginning');
  const { socket, atEngine } = await stage(t, { engine: { 'GET /containers/web/archive': begin } });
  const began = async () => {
    const call = request({ socketPath: socket, path: FILE.slice(4), agent: false }).end();
    const [answer] = (await once(call, 'response')) as [IncomingMessage];
    return { answer, ended: buffer(answer) };
  };
  const cut = await began();
  for (const connection of atEngine) connection.destroy();
  await assert.rejects(cut.ended, { code: 'ECONNRESET' });

  const left = await began();
  const [connection] = atEngine;
  left.answer.destroy();
  await Promise.all([once(must(connection, 'the connection at the engine'), 'close'), assert.rejects(left.ended)]);
});

test('a client older than the engine’s oldest version gets the oldest; unknown versions are refused', async (t) => {
  const speaks = { ApiVersion: '1.52', MinAPIVersion: '1.44' };
  const { socket, seen } = await stage(t, { speaks, engine: { 'GET /images/json': [] } });
  assert.equal((await ask(socket, 'GET /v1.24/images/json')).status, 200);
  assert.equal(seen[0]?.url, '/v1.44/images/json');
  const { headers } = await ask(socket, 'HEAD /_ping');
  assert.deepEqual([headers['api-version'], headers['swarm']], ['1.52', 'inactive']);
  const told = JSON.parse((await ask(socket, 'GET /version')).text) as object;
  assert.deepEqual({ ...told, Components: [] }, { ...speaks, MinAPIVersion: '1.24', Components: [] });

  for (const version of ['9.99', '1.999.999']) {
    const late = await ask(socket, `GET /v${version}/images/json`);
    assert.equal(late.status, 400);
    assert.deepEqual(JSON.parse(late.text), {
      message: `client version ${version} is too new. Maximum supported API version is 1.57`,
    });
  }
  const early = await ask(socket, 'GET /v1.10/images/json');
  assert.deepEqual([early.status, early.headers['content-type']], [400, 'text/plain; charset=utf-8']);
  assert.match(early.text, /^client version 1\.10 is too old\. Minimum supported API version is 1\.24, please upgrade/);
});

const HIJACK = { Connection: 'Upgrade', Upgrade: 'tcp' };
const CONSENT = 'HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n';

/** Returns the connection after the engine's consent, with the data that followed it at once. */
async function hijacked(socketPath: string, path: string, body = '{}'): Promise<Socket> {
  const headers = { ...HIJACK, ...json, 'Content-Length': body.length };
  const call = request({ socketPath, method: 'POST', path, headers, agent: false });
  call.end(body);
  const [answer, socket, head] = (await once(call, 'upgrade')) as [IncomingMessage, Socket, Buffer];
  assert.equal(answer.statusCode, 101);
  socket.unshift(head);
  return socket;
}

test('an upgraded connection carries the request’s body, bytes both ways, and the end of each half', async (t) => {
  const { socket } = await stage(t, {
    upgrade: (_, engine, body) => {
      engine.write(`${CONSENT}${body.toString()}\n`);
      engine.on('data', (bytes: Buffer) => engine.write(bytes));
      engine.on('end', () => engine.end('the end of the input was seen'));
    },
  });
  const long = `{"Tty":false,"Pad":"${'x'.repeat(1_000_000)}"}`; // arrives in many pieces
  for (const body of ['{"Tty":false}', long]) {
    const client = await hijacked(socket, '/v1.41/exec/abc/start', body);
    client.end('typed\n');
    assert.ok((await buffer(client)).toString() === `${body}\ntyped\nthe end of the input was seen`, body.slice(0, 20));
  }
});

test('a request for an upgrade may have a chunked body, such as dockerode’s session for a build', async (t) => {
  const { socket } = await stage(t, {
    upgrade: ({ headers }, engine, body) => {
      engine.write(`${CONSENT}${headers['content-length']} ${body.toString()}\n`);
      engine.on('data', (bytes: Buffer) => engine.write(bytes)).on('end', () => engine.end());
    },
  });
  const said = async (...parts: string[]): Promise<string> => {
    const client = connect(socket);
    client.write('POST /session HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n');
    client.write('Transfer-Encoding: chunked\r\n\r\n');
    for (const part of parts) {
      client.write(part);
      await new Promise(setImmediate); // sends each part separately
    }
    await once(client, 'readable');
    client.end('PRI *');
    return (await buffer(client)).toString().split('\r\n\r\n').slice(1).join();
  };
  assert.equal(await said('0\r\n\r\n'), '0 \nPRI *');
  assert.equal(await said('2\r\n{"', '\r\n0005;x=y\r\na":1}\r', '\n0\r\nA: b\r\n', '\r\n'), '7 {"a":1}\nPRI *');
});

test('input that arrives together with the request for an upgrade and the end of its half is not lost', async (t) => {
  const { socket } = await stage(t, {
    upgrade: (_, engine) => {
      engine.write(CONSENT);
      engine.on('data', (bytes: Buffer) => engine.write(bytes)).on('end', () => engine.end());
    },
  });
  const head = 'POST /exec/abc/start HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 2';
  const client = connect(socket).end(`${head}\r\n\r\n{}typed`);
  assert.match((await buffer(client)).toString(), /\r\n\r\ntyped$/);
});

test('a daemon stops without waiting for open sessions', async (t) => {
  const { socket, close } = await stage(t, { upgrade: (_, engine) => engine.write(CONSENT) });
  const client = await hijacked(socket, '/exec/abc/start');
  const ended = once(client.resume(), 'close');
  await close();
  await ended;
});

test('an engine’s data arrives complete, even if it hangs up while the client still writes', async (t) => {
  const said = Buffer.alloc(3_000_000, 'x');
  const { socket, atEngine } = await stage(t, {
    upgrade: (_, engine) => {
      engine.write(CONSENT);
      engine.write(said, () => engine.destroy());
    },
  });
  const client = await hijacked(socket, '/containers/c/attach?stream=1');
  const flood = Buffer.alloc(65_536, 'y');
  const writeMore = (): void => {
    while (client.writable && client.write(flood));
  };
  client.on('drain', writeMore).on('error', () => client.off('drain', writeMore));
  writeMore();
  let length = 0;
  for await (const bytes of client as AsyncIterable<Buffer>) length += bytes.length;
  assert.equal(length, said.length);
  client.destroy();
  while (atEngine.size > 0) await once([...atEngine][0] as Socket, 'close');
});

test('a refusal in place of an upgrade is an ordinary answer, and the connection ends with it', async (t) => {
  const { socket } = await stage(t, {
    upgrade: (_, engine) => {
      const text = '{"message":"No such exec instance: abc"}';
      engine.write(
        `HTTP/1.1 404 Not Found\r\nContent-Type: application/json\r\nContent-Length: ${text.length}\r\n\r\n${text}`,
      );
    },
  });
  const refused = await ask(socket, 'POST /exec/abc/start', {
    body: '{}',
    headers: { ...HIJACK, ...json, 'Content-Length': 2 },
  });
  assert.deepEqual([refused.status, refused.headers.connection], [404, 'close']);
  assert.deepEqual(JSON.parse(refused.text), { message: 'No such exec instance: abc' });
});

test('an ordinary request that offers HTTP/2 is answered in HTTP/1.1, by the engine and by us', async (t) => {
  const { socket, seen } = await stage(t, {
    engine: {
      'GET /info': { Name: 'h1' },
      'POST /images/load': (_, response, body) => response.end(String(body.length)),
    },
  });
  const headers = { Connection: 'Upgrade, HTTP2-Settings', Upgrade: 'h2c', 'HTTP2-Settings': 'AAMAAABk' };
  assert.match((await ask(socket, 'GET /info', { headers })).text, /"Name":"h1"/);
  const body = Buffer.alloc(2_000_000);
  const loaded = await ask(socket, 'POST /images/load', {
    headers: { ...headers, 'Content-Length': body.length },
    body,
  });
  assert.equal(loaded.text, '2000000');
  assertEvery(seen, ({ rawHeaders }) => !rawHeaders.join().toLowerCase().includes('upgrade'));
});

test('when a client disconnects, its stream from the engine is closed', async (t) => {
  const { socket, atEngine } = await stage(t, {
    engine: { 'GET /containers/c/logs': (_, response) => response.writeHead(200).write('first') },
  });
  const client = connect(socket);
  client.write('GET /containers/c/logs?follow=1 HTTP/1.1\r\nHost: x\r\n\r\n');
  await once(client, 'data');
  const [upstream] = [...atEngine].slice(-1);
  client.destroy();
  if (upstream && !upstream.destroyed) await once(upstream, 'close');
  assert.ok(upstream?.destroyed);
});

class QuickClock extends SystemClock {
  override after(ms: Millis, fn: () => void): Cancel {
    return super.after(Math.min(ms, 10), fn);
  }
}

test('a request is not repeated after its client has disconnected', async (t) => {
  const arrived = new EventEmitter();
  const held: ServerResponse[] = [];
  const { socket, seen } = await stage(t, {
    engine: {
      'GET /images/json': {},
      'GET /images/pair/json': (_, response) => void (held.push(response) === 2 && held.forEach((each) => each.end())),
      'GET /containers/web/top': (asked) => void arrived.emit('asked', asked),
    },
  });
  // Leaves two open connections: the request would be repeated on the second if the first broke.
  await Promise.all([ask(socket, 'GET /images/pair/json'), ask(socket, 'GET /images/pair/json')]);
  const client = connect(socket).on('error', () => undefined);
  const waiting = once(arrived, 'asked') as Promise<[IncomingMessage]>;
  client.write('GET /containers/web/top HTTP/1.1\r\nHost: d\r\n\r\n');
  const [asked] = await waiting;
  const gone = once(asked.socket, 'close');
  client.destroy();
  await gone;
  await ask(socket, 'GET /images/json');
  assert.deepEqual(
    seen.slice(2).map(({ url }) => url),
    ['/containers/web/top', '/images/json'],
  );
});

test('a client that has ended its input stays connected; if it is killed then, this is noticed without any output', async (t) => {
  const { socket, atEngine } = await stage(t, {
    clock: new QuickClock(),
    upgrade: (_, engine) => {
      engine.write(CONSENT);
      engine.on('end', () => engine.write('input ended')).resume();
    },
  });
  const client = await hijacked(socket, '/containers/c/attach?stream=1');
  client.end();
  assert.equal(String((await once(client, 'data'))[0]), 'input ended');
  const upstream = [...atEngine].at(-1) as Socket;
  assert.equal(upstream.destroyed, false);
  const closed = new Promise((resolve) => upstream.on('error', () => undefined).on('close', resolve));
  client.destroy();
  const look = setInterval(() => upstream.write(Buffer.alloc(0)), 10); // sends nothing, but fails if the peer is gone
  await closed;
  clearInterval(look);
});

test('if the engine does not answer, clients get the reason; requests about the swarm still work', async (t) => {
  const { socket, seen } = await stage(t, {
    engine: { 'GET /images/json': (request) => request.socket.destroy() },
    cluster: { listSecrets: () => Promise.resolve({ secrets: [] }) },
  });
  const refused = await ask(socket, 'GET /images/json');
  assert.equal(refused.status, 503);
  assert.match(refused.text, /cannot reach the container engine at unix:/);
  assert.equal(seen.length, 1, 'it was asked once on a new connection');
  assert.equal((await ask(socket, 'GET /secrets')).text, '[]\n');
});

test('an engine that accepts requests but never answers does not keep clients from the swarm', async (t) => {
  const { socket } = await stage(t, { speaks: undefined, clock: new QuickClock(), cluster: {} });
  const { status, headers } = await ask(socket, 'HEAD /_ping');
  assert.deepEqual([status, headers['swarm']], [200, 'active/worker']);
});
