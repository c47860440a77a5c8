/** Lists over gRPC, with both clients. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SimClock, SystemClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { collectItems, type LazyList } from '../../lib/listing.js';
import { silentLog } from '../../lib/log.js';
import { Control } from '../../proto/load.js';
import { makeTask } from '../../proto/objects.js';
import { connect } from '../../proto/rpc/client.js';
import { createLocalClient, unary } from '../../proto/rpc/local-client.js';
import { readList } from '../../proto/rpc/read-list.js';
import { RpcServer } from '../../proto/rpc/server.js';
import type { Task } from '../../proto/types.js';
import { createStreamingListHandler } from './grpc.js';

const task = (id: number, bytes = 20_000): Task =>
  makeTask({ id: String(id), spec: { container_spec: { env: ['x'.repeat(bytes)] } } });

async function serve(t: TestContext, tasks: () => LazyList<Task>) {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-lists-'));
  const path = join(dir, 'swarm.sock');
  const list = () => Promise.resolve({ tasks: tasks() });
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  server.addService(
    { StreamTasks: Control.service.StreamTasks },
    {
      StreamTasks: createStreamingListHandler('ListTasks', list),
    },
  );
  await server.listenUnix(path);
  const client = connect(Control, { unix: path });
  const local = createLocalClient<typeof client>('Control', path);
  t.after(async () => {
    client.close();
    local.close();
    await server.close({ graceMs: 0 });
    await rm(dir, { recursive: true });
  });
  const [clock, caller] = [new SimClock(), new AbortController()];
  const slices = () =>
    readList(client, 'ListTasks', { filters: {} }, { timeoutMs: 300_000, signal: caller.signal, clock });
  const asNode = async () => (await collectItems(slices())).flat();
  const asCommand = async () => (await unary(local, 'ListTasks', {}, { timeoutMs: 300_000 })).tasks;
  return { clock, caller, slices, readers: [asNode, asCommand] };
}

test('lists: both clients get all items in order, whatever their number', async (t) => {
  let tasks: Task[] = [];
  const { readers } = await serve(t, () => tasks);
  for (const length of [0, 1, 4, 5, 1_000]) {
    tasks = Array.from({ length }, (_, id) => task(id));
    for (const read of readers) assert.deepEqual(await read(), tasks);
  }
});

test('lists: no client takes a part for the whole', async (t) => {
  const { readers } = await serve(t, function* () {
    yield task(1, 100_000);
    throw swarmError('NO_MANAGER', {});
  });
  for (const read of readers) await assert.rejects(read(), { code: 'NO_MANAGER' });
});

test('lists: the server waits for a slow reader, however long, and stops when it goes', async (t) => {
  const events = new EventEmitter();
  let made = 0;
  const { slices, caller, clock } = await serve(t, function* () {
    try {
      for (;;) yield task(made++, 500_000);
    } finally {
      events.emit('closed');
    }
  });
  const reader = slices();
  await reader.next();
  for (let i = 0; i < 1_000; i++) await nextTurn();
  assert.ok(made <= 4, `${made} items are encoded`);
  await clock.advance(3_600_000);
  assert.equal((await reader.next()).done, false);
  caller.abort();
  await once(events, 'closed');
});

test('lists: a reader gives up if the next slice does not come', async (t) => {
  const { slices, clock } = await serve(t, async function* () {
    yield task(1, 100_000);
    await new Promise(() => undefined);
  });
  const reader = slices();
  await reader.next();
  const refused = assert.rejects(reader.next(), { code: 'UNREACHABLE', message: /no answer to ListTasks in time/ });
  await clock.advance(300_000);
  await refused;
});
