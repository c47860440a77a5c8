import assert from 'node:assert/strict';
import test from 'node:test';
import type { EngineLogLine } from '../../../engine/streams/logs.js';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { ServiceLogsResponseInput } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import { makeNode, makeService, makeTask } from '../../../proto/objects.js';
import type { Task, TaskState } from '../../../proto/types.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { LogBroker } from './merged-logs.js';
import type { LogClientClass } from './readers.js';
import type { LogSelector } from './merged-logs.js';
import type { TaskLogReader } from './task-lines.js';

const web = { serviceId: 'web' };
const once = { follow: false, tail: -1, since: '', stdout: true, stderr: true };
const follow = { ...once, follow: true };

/** A line, the error that interrupts a task's lines, or 'end'. */
type Word = string | Error;

/** The nodes' answers about their tasks, fed by a test. */
class Nodes implements TaskLogReader {
  readonly asked: string[] = [];
  taken = 0;
  readonly #tasks = new Map<string, { said: Word[]; wake: () => void }>();

  say(task: string, ...words: Word[]): void {
    const { said, wake } = this.#of(task);
    said.push(...words);
    wake();
  }
  #of(task: string) {
    return this.#tasks.getOrInsertComputed(task, () => ({ said: [], wake: () => undefined }));
  }
  async *read(
    { id, node_id }: Task,
    { since, tail }: LogOptions,
    signal: AbortSignal,
  ): AsyncGenerator<EngineLogLine[]> {
    this.asked.push(`${id} on ${node_id}${since && ` since ${since}`}${tail < 0 ? '' : ` last ${tail}`}`);
    const state = this.#of(id);
    let wake = (): void => undefined;
    signal.addEventListener('abort', () => wake());
    while (!signal.aborted) {
      const next = state.said.shift();
      if (next === undefined) await new Promise<void>((resolve) => (state.wake = wake = resolve));
      else if (next === 'end') return;
      else if (next instanceof Error) throw next;
      else {
        this.taken++;
        yield [{ stream: 'stdout', timestamp: next, data: Buffer.from(next) }];
      }
    }
  }
}
const isAway = (node: string) => swarmError('NODE_AWAY', { node, why: 'it is down' });

const newTask = (id: string, node_id: string, state: TaskState): StoreChange => {
  const object = makeTask({ id, service_id: 'web', service_name: 'web', slot: 1, node_id, status: { state } });
  return { action: 'create', kind: 'task', object };
};

/** A task whose container exists. Only its engine knows whether it has started. */
function startingTask(id: string): StoreChange {
  const status = { state: 'starting', container_status: { container_id: `c-${id}` } } as const;
  const object = makeTask({ id, service_id: 'web', service_name: 'web', slot: 1, node_id: 'n1', status });
  return { action: 'create', kind: 'task', object };
}

async function cluster(...tasks: StoreChange[]) {
  const clock = new SimClock();
  const service = makeService({ id: 'web', spec: { name: 'web' } });
  const node = makeNode({ id: 'n1', description: { hostname: 'h1' } });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'service', object: service },
    { action: 'create', kind: 'node', object: node },
    ...tasks,
  ]);
  const nodes = new Nodes();
  const logs = new LogBroker({ store, clock, logReader: nodes, callNode: () => assert.fail('no search') });
  /** Starts a reader. `takes`: whether it accepts more after a message. */
  const read = (selector: LogSelector, options: LogOptions, clients?: LogClientClass) => {
    const stop = new AbortController();
    const reader = {
      got: [] as string[],
      takes: true,
      drain: (): void => undefined,
      outcome: 'reads' as unknown,
      stop: () => stop.abort(),
    };
    const write = ({ lines = [], notice, is_removed }: ServiceLogsResponseInput) => {
      reader.got.push(...lines.map((line) => `${line.task_id}@${line.node_id} ${String(line.data)}`));
      if (notice) reader.got.push(is_removed ? `removed: ${notice}` : notice);
      return reader.takes;
    };
    const sink = { write, onDrain: (listener: () => void) => void (reader.drain = listener) };
    logs.stream(selector, options, sink, stop.signal, clients).then(
      () => (reader.outcome = 'ended'),
      (error: unknown) => (reader.outcome = error),
    );
    return reader;
  };
  return { clock, store, nodes, logs, read, settle: () => clock.advance(0) };
}

test('logs: lines of all tasks arrive in one stream, each with its task and node, which ends when every task has ended', async () => {
  const { store, nodes, read, settle } = await cluster(
    newTask('a', 'n1', 'running'),
    newTask('b', 'n2', 'failed'),
    newTask('c', 'n1', 'preparing'),
  );
  const reader = read(web, once);
  assert.deepEqual(nodes.asked, ['a on n1', 'b on n2'], 'what has not run has no lines');
  nodes.say('a', '1');
  nodes.say('b', '2', 'end');
  await settle();
  assert.equal(reader.outcome, 'reads');
  await store.update(() => [newTask('d', 'n1', 'running')]);
  nodes.say('a', '3', 'end');
  await settle();
  assert.deepEqual([reader.got, reader.outcome], [['a@n1 1', 'b@n2 2', 'a@n1 3'], 'ended']);
});

test('logs: a service without tasks that ran ends at once, and so does the stream of a reader that has left', async () => {
  const { read, settle } = await cluster(newTask('a', 'n1', 'pending'));
  const [all, following] = [read(web, once), read(web, follow)];
  await settle();
  assert.deepEqual([all.outcome, following.outcome], ['ended', 'reads']);
  following.stop();
  await settle();
  assert.equal(following.outcome, 'ended');
});

test('logs: a node that is away is named once, however many tasks it has', async () => {
  const { nodes, read, settle } = await cluster(newTask('a', 'n1', 'running'), newTask('b', 'n1', 'running'));
  const reader = read(web, once);
  for (const task of ['a', 'b']) nodes.say(task, isAway('h1'));
  await settle();
  assert.deepEqual(reader.got, ['cannot reach node h1: it is down; lines may be missing']);
});

test('logs: a node that is away or silent is named, and the rest does not wait for it', async () => {
  const { clock, nodes, read, settle } = await cluster(newTask('a', 'n1', 'running'), newTask('b', 'n1', 'running'));
  const first = read(web, once);
  nodes.say('a', '1', isAway('h1'));
  nodes.say('b', isAway('h1'));
  await settle();
  assert.deepEqual(first.got, ['a@n1 1', 'cannot reach node h1: it is down; lines may be missing']);
  assert.equal(first.outcome, 'ended');

  const second = read({ taskId: 'a' }, once);
  await clock.advance(29_999);
  assert.equal(second.outcome, 'reads');
  await clock.advance(1);
  assert.deepEqual(second.got, ['cannot reach node h1: no answer; lines may be missing']);
  assert.equal(second.outcome, 'ended');
});

test("logs: an engine's refusal is quoted, and the engine is not asked again", async () => {
  const { clock, nodes, read } = await cluster(newTask('a', 'n1', 'running'));
  const reader = read(web, follow);
  nodes.say('a', swarmError('ENGINE_REFUSED', { action: 'reading logs failed', detail: 'the driver keeps none' }));
  await clock.advance(10_000);
  assert.deepEqual(reader.got, ['web.1: reading logs failed: the driver keeps none']);
  assert.equal(nodes.asked.length, 1);
});

test('logs: the same notice about several tasks of one slot is sent once', async () => {
  const { nodes, read, settle } = await cluster(newTask('a', 'n1', 'failed'), newTask('b', 'n1', 'failed'));
  const reader = read(web, once);
  const gone = swarmError('LOG_REMOVED', {});
  nodes.say('a', gone);
  nodes.say('b', gone);
  await settle();
  const said = `removed: web.1: ${gone.message}`;
  assert.deepEqual([reader.got, reader.outcome], [[said], 'ended']);
});

test('logs: follow includes tasks that start later, and ends when the service is gone', async () => {
  const { store, nodes, read, settle } = await cluster(newTask('a', 'n1', 'running'));
  const reader = read(web, { ...follow, tail: 3 });
  await store.update(() => [newTask('b', 'n2', 'assigned')]);
  await store.update((view) => {
    const task = must(view.tasks.get('b'), 'b');
    return [{ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, state: 'running' } } }];
  });
  assert.deepEqual(nodes.asked, ['a on n1 last 3', 'b on n2'], 'all lines of what starts later');
  nodes.say('a', '1', 'end');
  await settle();
  nodes.say('b', '2');
  await store.update((view) => [{ action: 'remove', kind: 'service', object: must(view.services.get('web'), 'web') }]);
  assert.equal(reader.outcome, 'reads', 'its last task says something yet');
  nodes.say('b', '3', 'end');
  await settle();
  assert.deepEqual([reader.got, reader.outcome], [['a@n1 1', 'b@n2 2', 'b@n2 3'], 'ended']);
});

test('logs: a container that is not healthy yet has lines, and a task without a container does not block others', async () => {
  const { nodes, read, settle } = await cluster(startingTask('a'), newTask('b', 'n1', 'starting'));
  const reader = read(web, once);
  nodes.say('a', '1', 'end');
  await settle();
  assert.deepEqual([nodes.asked, reader.got, reader.outcome], [['a on n1'], ['a@n1 1'], 'ended']);
});

test('logs: with follow, a container that has not started yet is asked again until it has', async () => {
  const { clock, store, nodes, read, settle } = await cluster(startingTask('a'));
  const reader = read({ taskId: 'a' }, follow);
  nodes.say('a', 'end');
  await settle();
  assert.equal(reader.outcome, 'reads');
  nodes.say('a', '1');
  await clock.advance(1_000);
  assert.deepEqual(reader.got, ['a@n1 1']);
  await store.update((view) => {
    const task = must(view.tasks.get('a'), 'a');
    return [{ action: 'update', kind: 'task', object: { ...task, status: { ...task.status, state: 'failed' } } }];
  });
  nodes.say('a', '2', 'end', '2', '3', 'end');
  await clock.advance(1_000);
  assert.deepEqual([reader.got, reader.outcome], [['a@n1 1', 'a@n1 2', 'a@n1 3'], 'ended']);
  assert.deepEqual(nodes.asked, ['a on n1', 'a on n1', 'a on n1 since 2']);
});

test('logs: following one task ends with that task, or when it is removed before it ran', async () => {
  const { store, nodes, read, settle } = await cluster(newTask('a', 'n1', 'running'), newTask('b', 'n1', 'pending'));
  const [a, b] = [read({ taskId: 'a' }, follow), read({ taskId: 'b' }, follow)];
  nodes.say('a', '1', 'end');
  await store.update((view) => [{ action: 'remove', kind: 'task', object: must(view.tasks.get('b'), 'b') }]);
  await settle();
  assert.deepEqual([a.got, a.outcome, b.outcome], [['a@n1 1'], 'ended', 'ended']);
});

test('logs: a node that returns continues after the last line, and is reported missing once', async () => {
  const { clock, nodes, read, settle } = await cluster(newTask('a', 'n1', 'running'));
  const reader = read(web, follow);
  nodes.say('a', '1', '2', isAway('h1'), isAway('h1'), isAway('h1'));
  await settle();
  await clock.advance(3_000);
  nodes.say('a', '2', '3');
  await settle();
  assert.deepEqual(nodes.asked, ['a on n1', ...Array.from({ length: 3 }, () => 'a on n1 since 2')]);
  assert.deepEqual(reader.got, [
    'a@n1 1',
    'a@n1 2',
    'cannot reach node h1: it is down; its lines follow when it is back',
    'a@n1 3',
  ]);
});

test('logs: a slow reader pauses all tasks', async () => {
  const ids = Array.from({ length: 20 }, (_, i) => `t${i}`);
  const { nodes, read, settle } = await cluster(...ids.map((id) => newTask(id, 'n1', 'running')));
  const reader = read(web, follow);
  reader.takes = false;
  for (const id of ids) nodes.say(id, ...Array.from({ length: 100 }, () => 'x'));
  await settle();
  assert.equal(reader.got.length, 1);
  assert.ok(nodes.taken <= ids.length, 'one part of each task at most waits here');
  reader.takes = true;
  reader.drain();
  await settle();
  assert.equal(reader.got.length, 100 * ids.length);
});

test('logs: the number of readers is limited, and all get an error when the manager stops', async () => {
  const { logs, read, settle } = await cluster(newTask('a', 'n1', 'running'));
  const readers = Array.from({ length: limits.log_readers_max }, () => read(web, follow));
  const refused = read(web, follow);
  await settle();
  assert.ok(hasCode(refused.outcome, 'LIMIT_REACHED'));
  readers[0]?.stop();
  await settle();
  const next = read(web, follow);
  logs.close();
  await settle();
  assert.match(String(next.outcome), /the manager on this node has stopped/);
});

test('logs: read-only clients have their own number of requests', async () => {
  const { read, settle } = await cluster();
  const readers = Array.from({ length: limits.reader_log_requests_max }, () => read(web, follow, 'readers'));
  const refused = read(web, follow, 'readers');
  const admins = Array.from({ length: limits.log_readers_max }, () => read(web, follow));
  await settle();
  assert.match(String(refused.outcome), /log requests of read-only clients is limited/);
  assertEvery([...readers, ...admins], ({ outcome }) => outcome === 'reads');
});

test('logs: read-only clients have a limited number of connections to tasks, and get them back', async () => {
  const TASKS = 60;
  const { read, settle } = await cluster(...Array.from({ length: TASKS }, (_, i) => newTask(`t${i}`, 'n1', 'running')));
  const fitting = Math.floor(getConnectionLimit('readerTaskLogs') / TASKS);
  const readers = Array.from({ length: fitting }, () => read(web, follow, 'readers'));
  const [refused, admin] = [read(web, follow, 'readers'), read(web, follow)];
  await settle();
  assert.match(String(refused.outcome), /tasks whose logs read-only clients read is limited/);
  readers[0]?.stop();
  await settle();
  const next = read(web, follow, 'readers');
  await settle();
  assert.deepEqual([admin.outcome, next.outcome], ['reads', 'reads']);
});

test('logs: the reader of a stack follows services that come later, unless it has named others, until all are gone', async () => {
  const { store, nodes, read, settle } = await cluster(newTask('outside', 'n1', 'running'));
  const deploy = async (id: string, stack: string): Promise<void> => {
    const service = makeService({ id, spec: { name: id, labels: { [STACK_LABEL]: stack } } });
    const task = makeTask({ id: `${id}.1`, service_id: id, slot: 1, node_id: 'n1', status: { state: 'running' } });
    await store.update(() => [{ action: 'create', kind: 'service', object: service }]);
    await store.update(() => [{ action: 'create', kind: 'task', object: task }]);
  };
  await deploy('db', 'shop');
  const all = read({ stack: { name: 'shop', service_names: [] } }, { ...follow, tail: 5 });
  await deploy('api', 'shop');
  await deploy('blog', 'other');
  assert.deepEqual(nodes.asked.splice(0), ['db.1 on n1 last 5', 'api.1 on n1']);
  nodes.say('db.1', '1', 'end');
  nodes.say('api.1', '2', 'end');
  await settle();
  assert.deepEqual([all.got, all.outcome], [['db.1@n1 1', 'api.1@n1 2'], 'reads']);

  read({ stack: { name: 'shop', service_names: ['api', 'blog'] } }, once);
  assert.deepEqual(nodes.asked, ['api.1 on n1']);

  await store.update(({ services }) =>
    ['db', 'api'].map((id) => ({ action: 'remove', kind: 'service', object: must(services.get(id), id) })),
  );
  await settle();
  assert.equal(all.outcome, 'ended');
});
