import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeNode, makeTask } from '../../../proto/objects.js';
import { RecentUsage } from '../../monitoring/usage/recent-usage.js';
import type { StoreChange } from '../../store/types.js';
import { web } from '../../testing/dispatcher.js';
import { storeWith } from '../../testing/store.js';
import { CpuUsageReader } from './cpu-usage.js';

const TASKS = 12;

/** Twelve tasks on one node of this level, whose engine answers as given. */
async function setUp(t: TestContext, feature_level: number, answer: RequestListener) {
  const engine = createServer(answer).listen(0, '127.0.0.1');
  await once(engine, 'listening');
  t.after(() => engine.close());
  const { port } = engine.address() as AddressInfo;
  const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
  const tasks = Array.from({ length: TASKS }, (_, i) =>
    makeTask({
      id: `t${i}`,
      service_id: 'web',
      slot: i + 1,
      node_id: 'n1',
      status: { state: 'running', container_status: { container_id: `c${i}` } },
    }),
  );
  const clock = new SimClock();
  const { view } = await storeWith(clock, [
    web,
    { action: 'create', kind: 'node', object: makeNode({ id: 'n1', description: { feature_level } }) },
    ...tasks.map((object): StoreChange => ({ action: 'create', kind: 'task', object })),
  ]);
  const recent = new RecentUsage({ view, clock });
  const use = new CpuUsageReader({ recent, view, dial, clock, log: silentLog });
  const look = async (signal = new AbortController().signal) => [...(await use.measure(tasks, signal)).values()];
  return { clock, tasks, recent, look };
}
const stats = (seconds: number): string =>
  JSON.stringify({ cpu_stats: { cpu_usage: { total_usage: seconds * 1e9 } }, memory_stats: {}, blkio_stats: {} });

test('cpu use: all tasks of a node are measured by its sample, and its engine is never asked', async (t) => {
  let requests = 0;
  const { clock, tasks, recent, look } = await setUp(t, FEATURE_LEVEL, (_, response) =>
    response.end(stats(++requests)),
  );
  recent.addSample('n1', {
    age: 0,
    host: null,
    requests: [],
    tasks: tasks.map(({ id }) => ({ task_id: id, use: { cpu: 0.5 } })),
  });
  assert.deepEqual(await look(), Array(TASKS).fill(0.5));
  await clock.advance(60_000);
  assert.deepEqual([await look(), requests], [[], 0], 'an old sample says nothing about the present');
});

test('cpu use: the engine of an older agent is asked for all containers at once', async (t) => {
  let seconds = 100;
  const waiting: ServerResponse[] = [];
  const { clock, look } = await setUp(t, 2, ({ url = '' }, response) => {
    if (url.includes('/c0/')) return void response.writeHead(404).end('{"message": "No such container"}');
    if (waiting.push(response) === TASKS - 1) for (const one of waiting.splice(0)) one.end(stats(seconds));
  });
  const after = async (used: number) => {
    seconds = used;
    await clock.advance(10_000);
    return look();
  };
  assert.deepEqual(await look(), []);
  assert.deepEqual(await after(105), Array(TASKS - 1).fill(0.5));
  assert.deepEqual(await after(1), [], 'the containers were restarted');
});

test('cpu use: an engine that accepts the request and never answers delays the result only until the timeout', async (t) => {
  const enough = new AbortController();
  const { look } = await setUp(t, 2, () => enough.abort());
  assert.deepEqual(await look(enough.signal), []);
});
