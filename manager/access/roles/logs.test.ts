import assert from 'node:assert/strict';
import test from 'node:test';
import { SeededRandom } from '../../../lib/random.js';
import type { AnyMethod, ClusterCall, StreamSink } from '../../../model/cluster-api.js';
import { makeTask } from '../../../proto/objects.js';
import { makeTimelineEntry } from '../../monitoring/timeline/entry.js';
import { createStackLogRedactor } from '../../rules/objects/variables.js';
import { apiWith } from '../../testing/api.js';
import { callAs, serviceOf, twoStacks, whole } from '../../testing/roles.js';

const URL = 'postgres://postgres:open-sesame@db';
const toLine = (task_id: string) => ({ task_id, data: Buffer.from(`cannot reach ${URL}`) });

test("roles: logs mask a service's passwords for those who may not see its values", async () => {
  const { store, clock, asAdmin } = await twoStacks();
  const task_template = { container_spec: { env: [`DATABASE_URL=${URL}`] } };
  for (const stack of ['shop', 'bank'])
    await asAdmin('createService', { spec: serviceOf(stack, 'app', { task_template }) });
  const service_id = store.view.services.byName('bank_app')?.id ?? '';
  const object = makeTask({ id: 'live', service_id, service_name: 'bank_app' });
  await store.update(() => [{ action: 'create', kind: 'task', object }]);

  const send = (sink: StreamSink<object>, ...messages: object[]) =>
    Promise.resolve(messages.forEach((message) => sink.write(message)));
  const origins = ['shop_app', 'bank_app', 'bank_gone'].map((name) => ({ task_id: name, service_name: name }));
  const logs = {
    stream: (_: object, __: object, sink: StreamSink<object>) => send(sink, { lines: [toLine('live')] }),
    search: (_: object, sink: StreamSink<object>) =>
      send(sink, { origins }, { lines: origins.map(({ task_id }) => toLine(task_id)) }),
  };
  const entry = makeTimelineEntry({ type: 'task.last_lines', stack: 'bank', service: 'bank_app', log_lines: [URL] });
  const timeline = (_: object, __: object, sink: StreamSink<object>) => send(sink, { entries: [entry] });
  const api = apiWith({ store, clock, random: new SeededRandom(1), ...({ logs, timeline } as object) });

  async function readPasswords(call: ClusterCall): Promise<string[]> {
    const texts: string[] = [];
    const write = (message: unknown): boolean => {
      const { lines = [], entries = [] } = message as { lines?: { data: Buffer }[]; entries?: (typeof entry)[] };
      return texts.push(...lines.map(({ data }) => data.toString()), ...entries.flatMap((each) => each.log_lines)) > 0;
    };
    const requests = { serviceLogs: { ref: 'bank_app', options: {} }, timeline: {}, searchLogs: {} };
    for (const [method, request] of Object.entries(requests))
      await (Reflect.get(api, method) as AnyMethod)(whole(method, request), call, { write, onDrain: () => undefined });
    return texts.map((text) => /postgres:\/\/postgres:(.*)@db$/.exec(text)?.[1] ?? text);
  }
  const [plain, hidden] = ['open-sesame', '(hidden)'];
  assert.deepEqual(await readPasswords(callAs('view')), [hidden, hidden, hidden, hidden, hidden]);
  assert.deepEqual(await readPasswords(callAs('deploy')), [hidden, hidden, plain, hidden, hidden]);
  assert.deepEqual(await readPasswords(callAs('admin')), [plain, plain, plain, plain, plain]);
  // Every role reads the log of a commit, which quotes the lines of failed tasks.
  assert.equal(createStackLogRedactor(store.view, 'bank')(URL), 'postgres://postgres:(hidden)@db');
});

test('roles: a search does not confirm a guess at a masked password, and ends at its limit', async () => {
  const { store, clock, asAdmin } = await twoStacks();
  const task_template = { container_spec: { env: [`DATABASE_URL=${URL}`] } };
  await asAdmin('createService', { spec: serviceOf('bank', 'app', { task_template }) });
  const search = (_: object, sink: StreamSink<object>, signal: AbortSignal) => {
    sink.write({ origins: ['a', 'b', 'c'].map((task_id) => ({ task_id, service_name: 'bank_app' })) });
    for (const task of ['a', 'a', 'b', 'c']) sink.write({ lines: [toLine(task)] });
    return Promise.try(() => signal.throwIfAborted());
  };
  const api = apiWith({ store, clock, random: new SeededRandom(1), ...({ logs: { search } } as object) });

  async function findTasks(call: ClusterCall, pattern: string, limits = {}): Promise<string> {
    let tasks = '';
    const write = (message: unknown): boolean => {
      for (const { task_id } of (message as { lines?: { task_id: string }[] }).lines ?? []) tasks += task_id;
      return true;
    };
    const request = whole('searchLogs', { filter: { pattern, ignore_case: true }, ...limits });
    await (api.searchLogs as AnyMethod)(request as object, call, { write, onDrain: () => undefined });
    return tasks;
  }
  assert.equal(await findTasks(callAs('view'), 'postgres:o'), '');
  assert.equal(await findTasks(callAs('admin'), 'postgres:o'), 'aabc');
  assert.equal(await findTasks(callAs('view'), 'Cannot reach', { limit: 2, task_limit: 1 }), 'ab');
});
