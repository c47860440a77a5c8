/** How much the clients of the read-only socket can cost. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { nextTurn } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { getConnectionLimit } from '../lib/open-files.js';
import { ask, stage } from './testing/api.js';

const STREAM = 'GET /containers/c/stats HTTP/1.1\r\nHost: x\r\n\r\n';
const LIST = 'GET /images/json HTTP/1.1\r\nHost: x\r\n';

async function setUp(t: TestContext) {
  const streams: ServerResponse[] = [];
  const stats = (_: IncomingMessage, response: ServerResponse): void => {
    streams.push(response);
    response.flushHeaders();
  };
  const api = await stage(t, { engine: { 'GET /containers/c/stats': stats, 'GET /images/json': [] } });
  const open = async (): Promise<Socket> => {
    const socket = connect(api.readOnlySocket).on('error', () => undefined);
    t.after(() => socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
  const follow = async (): Promise<Socket> => {
    const socket = await open();
    socket.write(STREAM);
    await once(socket, 'data');
    return socket;
  };
  return { ...api, streams, open, follow };
}

test('read-only socket: idle connections displace each other, but neither a stream nor a new request', async (t) => {
  const { readOnlySocket, streams, open, follow } = await setUp(t);
  const proxy = await follow();
  const answered = await open();
  answered.write(`${LIST}\r\n`);
  await once(answered, 'data');
  const closed = [answered, await open()].map((socket) => once(socket.resume(), 'close'));
  for (let i = 0; i < getConnectionLimit('readOnlyIdle'); i++) await open();
  await Promise.all(closed);
  assert.equal((await ask(readOnlySocket, 'GET /images/json')).status, 200);
  streams[0]?.write('news');
  assert.match(String(await once(proxy, 'data')), /news/);
});

test('read-only socket: a request above the limit gets the reason, and administrators are served', async (t) => {
  const { socket, readOnlySocket, streams, follow } = await setUp(t);
  const first = await follow();
  for (let i = 1; i < getConnectionLimit('readOnlyRequests'); i++) await follow();
  assert.match((await ask(readOnlySocket, 'GET /images/json')).text, /requests on the read-only socket is limited/);
  assert.equal((await ask(socket, 'GET /images/json')).status, 200);
  first.destroy();
  await once(streams[0] ?? new EventEmitter(), 'close');
  assert.equal((await ask(readOnlySocket, 'GET /images/json')).status, 200);
});

test('read-only socket: pipelined requests are answered in turn, and too many end the connection', async (t) => {
  const { streams, open } = await setUp(t);
  const modest = await open();
  modest.write(`${`${LIST}\r\n`.repeat(limits.pipelined_requests_max)}${LIST}Connection: close\r\n\r\n`);
  assert.equal((await text(modest)).match(/HTTP\/1\.1 200/g)?.length, limits.pipelined_requests_max + 1);

  // Node.js refuses the second kind by itself, and the third offers an upgrade that is declined.
  const kinds = [STREAM, `${LIST}Expect: much\r\n\r\n`, `${LIST}Connection: Upgrade\r\nUpgrade: h2c\r\n\r\n`];
  for (const request of kinds) {
    const greedy = await open();
    greedy.write(STREAM.repeat(4));
    await once(greedy, 'data');
    const closed = new Promise((resolve) => greedy.resume().on('close', resolve));
    greedy.write(request.repeat(100));
    // Node.js drops the rest of a packet after an offer, so these count only one by one.
    for (let sent = 0; request.includes('Upgrade') && sent < 100; sent++) {
      await nextTurn();
      greedy.write(request);
    }
    await closed;
  }
  assert.equal(streams.length, kinds.length);
});

test('read-only socket: headers have a lower limit than those of administrators', async (t) => {
  const { socket, readOnlySocket } = await setUp(t);
  const headers = { 'X-Long': 'x'.repeat(limits.read_only_header_bytes_max) };
  assert.equal((await ask(readOnlySocket, 'GET /_ping', { headers })).status, 431);
  assert.equal((await ask(socket, 'GET /_ping', { headers })).status, 200);
});

test('sockets: an upgrade behind an unfinished answer ends only its connection', async (t) => {
  const { socket, readOnlySocket } = await setUp(t);
  // Where Node.js can decline an upgrade, the read-only socket has none: the request waits like any other.
  const canDecline = 'shouldUpgradeCallback' in createServer();
  for (const path of canDecline ? [socket] : [readOnlySocket, socket]) {
    const client = connect(path).on('error', () => undefined);
    client.write(STREAM);
    await once(client, 'data');
    client.write('GET /containers/c/attach HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    await once(client.resume(), 'close');
    assert.equal((await ask(path, 'GET /images/json')).status, 200);
  }
});
