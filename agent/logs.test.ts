import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { silentLog } from '../lib/log.js';
import { FakeEngine } from './testing/fake-engine.js';
import { LogPublisher } from './logs.js';
import { FakeTransport } from './testing/agent.js';

async function setUp(logDriver = 'json-file') {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {} } });
  const HostConfig = { LogConfig: { Type: logDriver, Config: {} } };
  const { id } = await engine.createContainer({ name: 'a', Image: 'app', Labels: {}, HostConfig });
  await engine.startContainer(id);
  const containerId = (taskId: string) => Promise.resolve(taskId === 't1' ? id : undefined);
  const logs = new LogPublisher({ engine, nodeId: 'n1', log: silentLog, containerId });
  const transport = new FakeTransport();
  const request = (follow: boolean, tasks = ['t1']) => ({
    subscription_id: 'l1',
    task_ids: tasks,
    options: { follow, tail: -1, since: '', stdout: true, stderr: true },
  });
  const told = () =>
    transport.published
      .splice(0)
      .flatMap(({ lines = [], ended_task_ids = [], err = '' }) => [
        ...lines.map((line) => `${line.task_id} ${String(line.stream)} ${String(line.data)}`),
        ...ended_task_ids.map((task) => `${task} ended`),
        ...(err ? [err] : []),
      ]);
  return { clock, engine, id, logs, transport, request, told };
}

test('logs: without follow, sends the existing lines and the end; a task without a container ends at once', async () => {
  const { engine, id, logs, transport, request, told } = await setUp();
  engine.write(id, 'stdout', 'one');
  engine.write(id, 'stderr', 'two');
  await logs.publish(request(false, ['t1', 't2']), transport.sink());
  assert.deepEqual(told().sort(), ['t1 ended', 't1 stderr two', 't1 stdout one', 't2 ended']);
});

test('logs: a publication is limited in lines and in bytes', async () => {
  const { engine, id, logs, transport, request } = await setUp();
  const long = 'x'.repeat(limits.log_published_line_bytes_max);
  for (let i = 0; i < 9; i++) engine.write(id, 'stdout', long);
  for (let i = 0; i < 1_001; i++) engine.write(id, 'stdout', 'short');
  await logs.publish(request(false), transport.sink());
  const sizes = transport.published.flatMap(({ lines = [] }) => (lines.length > 0 ? [lines.length] : []));
  assert.equal(
    sizes.reduce((sum, size) => sum + size, 0),
    1_010,
  );
  assert.deepEqual(sizes.slice(0, 2), [4, 4]);
  assert.ok(Math.max(...sizes) <= limits.log_batch_lines_max);
});

test('logs: following continues until it is cancelled, and then sends nothing more', async () => {
  const { clock, engine, id, logs, transport, request, told } = await setUp();
  const publishing = logs.publish(request(true), transport.sink());
  engine.write(id, 'stdout', 'one');
  await clock.advance(0);
  assert.deepEqual(told(), ['t1 stdout one']);
  engine.write(id, 'stdout', 'two');
  await clock.advance(0);
  assert.deepEqual(told(), ['t1 stdout two']);
  logs.cancel('l1');
  await publishing;
  engine.write(id, 'stdout', 'three');
  await clock.advance(0);
  assert.deepEqual(told(), []);
});

test('logs: reports a driver that keeps no lines, and then the end of the task', async () => {
  const { logs, transport, request, told } = await setUp('none');
  await logs.publish(request(false), transport.sink());
  assert.deepEqual(told(), [
    'task t1: reading logs failed: configured logging driver does not support reading',
    't1 ended',
  ]);
});

test('logs: ends when the manager accepts no more', async () => {
  const { engine, id, logs, request } = await setUp();
  engine.write(id, 'stdout', 'one');
  let ended = false;
  const sink = { send: () => Promise.reject(new Error('gone')), end: () => void (ended = true) };
  await logs.publish(request(true), sink);
  assert.ok(ended);
});

test('logs: reads from the engine no faster than the manager accepts lines', async () => {
  const { clock, engine, id, logs, request } = await setUp();
  const taken: number[] = [];
  let release = (): void => undefined;
  const send = (publication: { lines?: unknown[] }): Promise<void> => {
    taken.push(publication.lines?.length ?? 0);
    return new Promise((resolve) => (release = resolve));
  };
  const publishing = logs.publish(request(true), { send, end: () => undefined });
  engine.write(id, 'stdout', 'one');
  await clock.advance(0);
  for (let i = 0; i < 10; i++) engine.write(id, 'stdout', 'more');
  await clock.advance(0);
  assert.deepEqual(taken, [1]);
  release();
  await clock.advance(0);
  assert.deepEqual(taken, [1, 10]);
  logs.cancelAll();
  release();
  await publishing;
});
