import assert from 'node:assert/strict';
import { Level } from 'level';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { fillDisk } from '../lib/testing/full-disk.js';
import { AgentState } from './state.js';
import { assignedTask } from './testing/agent.js';

/** Creates a folder for the state of node n1. */
async function folder(t: TestContext) {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-state-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const open = () => AgentState.open({ stateDir, nodeId: 'n1', clock: new SimClock(), log: silentLog });
  return { stateDir, open };
}

test('state: tasks are restored as last written, without removed ones and those of another node', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-state-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const open = (nodeId: string) => AgentState.open({ stateDir, nodeId, clock: new SimClock(), log: silentLog });
  const first = await open('n1');
  assert.deepEqual(first.tasks, []);
  const running = assignedTask('t1', {
    status: { state: 'running', err: 'x', container_status: { container_id: 'c' } },
  });
  first.state.put(assignedTask('t1'));
  first.state.put(assignedTask('t2'));
  await Promise.resolve();
  first.state.put(running);
  first.state.remove('t2');
  await first.state.close();

  const second = await open('n1');
  assert.deepEqual(second.tasks, [running]);
  await second.state.close();
  const other = await open('n2');
  assert.deepEqual(other.tasks, []);
  await other.state.close();
});

test('state: says so if another process uses the record', async (t) => {
  const { open } = await folder(t);
  const { state } = await open();
  await assert.rejects(open(), { code: 'STATE_DAMAGED', message: /agent cannot be read: another swarmd is using it/ });
  await state.close();
});

for (const part of ['MANIFEST', '.ldb'])
  test(`state: replaces a record that a power failure has damaged (${part}), since managers send everything again`, async (t) => {
    const stateDir = await mkdtemp(join(tmpdir(), 'agent-state-'));
    t.after(() => rm(stateDir, { recursive: true }));
    const errors: unknown[] = [];
    const log = { ...silentLog, error: (about: unknown) => void errors.push(about) };
    const open = () => AgentState.open({ stateDir, nodeId: 'n1', clock: new SimClock(), log });
    const put = async (id: string): Promise<void> => {
      const { state } = await open();
      state.put(assignedTask(id));
      await state.close();
    };
    await put('t1');
    await put('t2'); // opening moved the earlier log into a table
    const folder = join(stateDir, 'agent');
    const damaged = (await readdir(folder)).filter((name) => name.includes(part));
    assert.ok(damaged.length > 0);
    for (const name of damaged)
      await writeFile(join(folder, name), Buffer.alloc((await stat(join(folder, name))).size));
    assert.deepEqual(errors, []);
    const { state, tasks } = await open();
    assert.deepEqual([tasks, errors.length], [[], 1]);
    await state.close();
    await put('t3');
    const again = await open();
    assert.deepEqual(
      again.tasks.map(({ id }) => id),
      ['t3'],
    );
    await again.state.close();
  });

test('state: does not write a registry’s credentials, but records that there are some', async (t) => {
  const { stateDir, open } = await folder(t);
  const { state } = await open();
  state.put(assignedTask('t1', { spec: { container_spec: { pull_options: { registry_auth: 'c2VjcmV0' } } } }));
  state.put(assignedTask('t2'));
  await state.close();
  for (const name of await readdir(join(stateDir, 'agent'))) {
    const content = await readFile(join(stateDir, 'agent', name));
    assert.equal(content.includes('c2VjcmV0'), false, name);
  }
  const { state: again, tasks } = await open();
  await again.close();
  assert.deepEqual(
    tasks.map((task) => task.spec.container_spec.pull_options),
    [{ registry_auth: '' }, null],
  );
});

test('state: what is written after the disk was full is still there after a restart of swarmd', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-state-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const clock = new SimClock();
  const open = () => AgentState.open({ stateDir, nodeId: 'n1', clock, log });
  const { promise: told, resolve: isTold } = Promise.withResolvers<void>();
  const log = { ...silentLog, error: () => isTold() };
  const { state } = await open();
  const big = assignedTask('t1', { spec: { container_spec: { image: 'x'.repeat(50_000) } } });
  const room = fillDisk();
  state.put(big);
  await told;
  room();
  state.put(assignedTask('t2'));
  await state.close();
  const again = await open();
  assert.deepEqual(again.tasks.map(({ id }) => id).sort(), ['t1', 't2']);
  await again.state.close();
});

test('state: logs a full disk as an error once, not each second', async (t) => {
  const stateDir = await mkdtemp(join(tmpdir(), 'agent-state-'));
  t.after(() => rm(stateDir, { recursive: true }));
  const clock = new SimClock();
  const levels: string[] = [];
  let isTold = (): void => undefined;
  const tell = (level: string) => () => {
    levels.push(level);
    isTold();
  };
  const log = { ...silentLog, error: tell('error'), debug: tell('debug') };
  const { state } = await AgentState.open({ stateDir, nodeId: 'n1', clock, log });
  const room = fillDisk();
  state.put(assignedTask('t1', { spec: { container_spec: { image: 'x'.repeat(50_000) } } }));
  for (let tries = 1; tries <= 3; tries++) {
    if (levels.length < tries) await new Promise<void>((resolve) => (isTold = resolve));
    await clock.advance(1_000);
  }
  room();
  await state.close();
  assert.deepEqual(levels.slice(0, 3), ['error', 'debug', 'debug']);
});

test('state: a node starts although a task cannot be read, for example from a later version', async (t) => {
  const { stateDir, open } = await folder(t);
  await (await open()).state.close();
  const db = new Level<string, Uint8Array>(join(stateDir, 'agent'), { keyEncoding: 'utf8', valueEncoding: 'view' });
  await db.put('task/t1', Buffer.from([0x0a, 0xff]));
  await db.close();
  const { state, tasks } = await open();
  assert.deepEqual(tasks, []);
  await state.close();
});

test('state: a node starts although its record is damaged', async (t) => {
  const { stateDir, open } = await folder(t);
  const first = await open();
  first.state.put(assignedTask('t1'));
  await first.state.close();
  await (await open()).state.close(); // opening moves the write-ahead log into a table
  const tables = (await readdir(join(stateDir, 'agent'))).filter((name) => name.endsWith('.ldb'));
  assert.notEqual(tables.length, 0);
  for (const name of tables) await writeFile(join(stateDir, 'agent', name), Buffer.alloc(4096));
  const { state, tasks } = await open();
  assert.deepEqual(tasks, []);
  state.put(assignedTask('t2'));
  await state.close();
  const last = await open();
  assert.deepEqual(
    last.tasks.map(({ id }) => id),
    ['t2'],
  );
  await last.state.close();
});

test('state: a node starts although its disk is full', async (t) => {
  const { open } = await folder(t);
  const first = await open();
  first.state.put(assignedTask('t1'));
  await first.state.close();
  const room = fillDisk(0);
  const { state, tasks } = await open().finally(room);
  assert.deepEqual(tasks, []);
  state.put(assignedTask('t2')); // as managers do: they send all tasks again
  await state.close();
  const again = await open();
  assert.deepEqual(
    again.tasks.map(({ id }) => id),
    ['t2'],
  );
  await again.state.close();
});

test('state: a node stops although its disk is full', async (t) => {
  const { open } = await folder(t);
  const { state } = await open();
  const room = fillDisk();
  state.put(assignedTask('t1', { spec: { container_spec: { image: 'x'.repeat(50_000) } } }));
  try {
    await state.close();
  } finally {
    room();
  }
  await (await open()).state.close();
});
