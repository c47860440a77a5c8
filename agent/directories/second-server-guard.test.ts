import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { MULTI_WRITER_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { RunningContainerInfo } from '../engine/engine.js';
import { FileProbe } from './directory-probe.js';
import { SecondServerGuard } from './second-server-guard.js';

const PGDATA = '/var/lib/postgresql/data';

/** The host has the folders `db` and `other`, and `link` leads to `db`. */
function setUp(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), 'guard-'));
  t.after(() => rmSync(home, { recursive: true }));
  for (const folder of ['db', 'other']) mkdirSync(join(home, folder));
  symlinkSync('db', join(home, 'link'));
  const containers: RunningContainerInfo[] = [];
  const running: Task[] = [];
  const ended = new Set<string>();
  const guard = new SecondServerGuard({
    engine: { listRunningContainers: () => Promise.resolve(containers) },
    probe: new FileProbe({
      findVolume: () => Promise.resolve(undefined),
      seesEngineFiles: () => Promise.resolve(true),
      clock: new SimClock(),
    }),
    tasks: { hasContainer: () => false, listRunningTasks: () => running, isUnfinished: (id) => !ended.has(id) },
  });
  const mount = (folder: string) => [
    { type: 'bind' as const, source: join(home, folder), target: PGDATA, read_only: false },
  ];
  const defineTask = (name: string, folder: string, service_labels = {}) =>
    makeTask({
      id: name,
      service_name: name,
      service_labels,
      spec: { container_spec: { image: 'postgres:15', mounts: mount(folder) } },
    });
  const runContainer = (name: string, folder: string) =>
    containers.push({ name, image: 'postgres:15', command: ['postgres'], env: [], mounts: mount(folder) });
  return { guard, running, ended, defineTask, runContainer };
}

test('second server: a container keeps a task off its folder, whichever of them uses a symbolic link', async (t) => {
  for (const [ofContainer, ofTask] of ['db db', 'link db', 'db link'].map((pair) => pair.split(' '))) {
    const { guard, defineTask, runContainer } = setUp(t);
    runContainer('by-hand', ofContainer!);
    await assert.rejects(guard.admit(defineTask('db', ofTask!)), { code: 'DIRECTORY_IN_USE', message: /by-hand/ });
    await guard.admit(defineTask('apart', 'other'));
  }
});

test('second server: of two tasks that start together on linked folders, one waits until the other ends', async (t) => {
  const { guard, ended, defineTask, runContainer } = setUp(t);
  runContainer('unrelated', 'other');
  const tasks = [defineTask('a', 'db'), defineTask('b', 'link')];
  const results = await Promise.allSettled(tasks.map((task) => guard.admit(task)));
  assert.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  const [first, second] = results[0]!.status === 'fulfilled' ? tasks : tasks.toReversed();
  await guard.admit(first!);
  await assert.rejects(guard.admit(second!), { code: 'DIRECTORY_LINKED' });
  ended.add(first!.id);
  await guard.admit(second!);
});

test('second server: a task from before a restart of the agent counts, unless a second writer is allowed', async (t) => {
  const { guard, running, defineTask } = setUp(t);
  running.push(defineTask('first', 'db'));
  await assert.rejects(guard.admit(defineTask('copy', 'link')), { code: 'DIRECTORY_LINKED', message: /first uses/ });
  await guard.admit(defineTask('allowed', 'link', { [MULTI_WRITER_LABEL]: PGDATA }));
  await guard.admit(defineTask('judged-by-the-managers', 'db'));
});
