import assert from 'node:assert/strict';
import { createServer, type RequestListener } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { EngineLogReader } from './task-lines.js';

const TIME = '2026-01-02T03:04:05.123456789Z';

/** Reads a task whose node gives this answer. Returns the lines, and then the error that ended them, if any. */
async function read(
  t: TestContext,
  answer: RequestListener | Error,
  { containerId = 'c1', stored = true } = {},
): Promise<string[]> {
  const node = createServer(answer instanceof Error ? undefined : answer).listen(0, '127.0.0.1');
  await new Promise((resolve) => node.once('listening', resolve));
  t.after(() => node.close());
  const { port } = node.address() as AddressInfo;
  const object = makeNode({ id: 'n1', description: { hostname: 'h1' } });
  const dial = () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(connect(port, '127.0.0.1')));
  const status = { state: 'running', container_status: { container_id: containerId } } as const;
  const service = makeService({ id: 's', spec: { name: 'web' } });
  const task = makeTask({ id: 't', service_id: 's', node_id: 'n1', status, spec: { container_spec: { tty: true } } });
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'node', object },
    { action: 'create', kind: 'service', object: service },
    ...(stored ? [{ action: 'create', kind: 'task', object: task } as const] : []),
  ]);
  const options = { follow: false, tail: 5, since: TIME, stdout: true, stderr: false };
  const got: string[] = [];
  try {
    for await (const lines of new EngineLogReader(store, dial).read(task, options, new AbortController().signal))
      got.push(lines.map(({ timestamp, data }) => `${timestamp} ${String(data)}`).join());
  } catch (error) {
    got.push(String(error));
  }
  return got;
}

test('task lines: the reader’s options are passed to the engine', async (t) => {
  const asked: (string | undefined)[] = [];
  const got = await read(t, ({ url }, response) => {
    asked.push(url);
    response.end(`${TIME} one\r\n${TIME} two\r\n`);
  });
  const [path, query] = (asked[0] ?? '').split('?');
  assert.match(path ?? '', /^\/v1\.\d+\/containers\/c1\/logs$/);
  assert.deepEqual(Object.fromEntries(new URLSearchParams(query)), {
    ...{ since: '1767323045.123456789', tail: '5', timestamps: 'true' },
    ...{ follow: 'false', stdout: 'true', stderr: 'false' },
  });
  assert.deepEqual(got, ['', `${TIME} one,${TIME} two`]);
});

test('task lines: the engine refuses, the node is away, or the container was removed', async (t) => {
  const refuse = (status: number, message: string, stored = true) =>
    read(t, (_, response) => response.writeHead(status).end(JSON.stringify({ message })), { stored });
  assert.deepEqual(await refuse(404, 'No such container: c1'), [
    'SwarmError: reading logs failed: its container was removed, together with its log',
  ]);
  assert.deepEqual(await refuse(404, 'No such container: c1', false), [], 'the container went with its task');
  assert.deepEqual(await refuse(500, 'the driver keeps none'), [
    'SwarmError: reading logs failed: the driver keeps none',
  ]);
  assert.deepEqual(await refuse(503, 'its engine is down'), ['SwarmError: cannot reach node h1: its engine is down']);
  const away = swarmError('NODE_AWAY', { node: 'h1', why: 'it is down' });
  assert.deepEqual(await read(t, away), [String(away)]);
  const cut = await read(t, (_, response) => {
    response.write(`${TIME} one\r\n`);
    setImmediate(() => response.destroy());
  });
  assert.equal(cut.at(-1), 'SwarmError: cannot reach node h1: the connection broke');
  assert.deepEqual(await read(t, away, { containerId: '' }), [], 'a task without a container');
});
