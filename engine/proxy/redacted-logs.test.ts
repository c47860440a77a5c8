import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { EngineClient } from '../client.js';
import { buildFrame, STDOUT } from '../streams/frames.js';
import { readLogs } from '../streams/logs.js';
import { forwardRedactedLogs } from './redacted-logs.js';

const LONG_LINE = `${'x'.repeat(16 * 1024 - 4)}sealed-value and the rest`;

async function connectTo(t: TestContext, listener: RequestListener): Promise<EngineClient> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return new EngineClient(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`, { keepAlive: false });
}

test('redacted logs: a tail never begins within a long line, where it would show the end of a value', async (t) => {
  // As in Docker, `tail` counts the parts of a long line, and these share their time.
  const records = ['first\n', 'second\n', `${LONG_LINE}\n`].flatMap((line, second) =>
    (line.match(/.{1,16384}/gs) ?? []).map((text) => ({ second, text })),
  );
  const engine = await connectTo(t, (request, response) => {
    const query = new URL(request.url ?? '', 'http://engine').searchParams;
    for (const { second, text } of records.slice(-Number(query.get('tail')) || 0))
      if (second >= Number(query.get('since')))
        response.write(buildFrame(STDOUT, Buffer.from(`1970-01-01T00:00:0${second}.000000000Z ${text}`), false));
    response.end();
  });
  const redaction = { containerId: 'c', tty: false, redact: (line: string) => line.replace('sealed-value', 'PW') };
  const node = await connectTo(t, (request, response) => {
    const query = new URL(request.url ?? '', 'http://node').searchParams;
    void forwardRedactedLogs(engine, redaction, { query, apiVersion: undefined }, response);
  });
  const readTail = async (tail: number): Promise<string[]> => {
    const query = { tail, follow: false, since: '', stdout: true, stderr: true };
    const batches = await Array.fromAsync(readLogs(node, { id: 'c', tty: false }, query, t.signal));
    return batches.flat().map(({ data }) => data.toString().replace(/^x+/, 'x…'));
  };
  assert.deepEqual(await readTail(1), ['x…PW and the rest']);
  assert.deepEqual(await readTail(3), ['second', 'x…PW and the rest']);
  assert.deepEqual(await readTail(-1), ['first', 'second', 'x…PW and the rest']);
});
