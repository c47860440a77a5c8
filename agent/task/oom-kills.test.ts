import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import { setUp } from '../testing/task.js';

async function running() {
  const { clock, engine, statuses, run } = setUp();
  const runner = run();
  await clock.advance(0);
  const container = engine.ofTask('t1');
  const status = () => statuses.last('t1') ?? assert.fail('no status');
  const kill = (): void => {
    container.oomKilled = true;
    runner.heard({ kind: 'oom' });
  };
  const exit = async (code: number): Promise<string> => {
    engine.exit(container.id, code);
    runner.look(code);
    await clock.advance(MINUTE);
    return status().err;
  };
  return { clock, runner, container, status, kill, exit };
}

test('OOM kills: each is counted while the task runs, in one report a minute', async () => {
  const { clock, status, kill } = await running();
  const reports = new Set<number>();
  for (let second = 0; second < 200; second++) {
    if (second < 150) kill();
    await clock.advance(1_000);
    reports.add(status().oom_kills);
  }
  assert.deepEqual([status().state, ...reports], ['running', 0, 3, 63, 123, 150]);
});

for (const [after, code, err] of [
  [0, 137, 'task: non-zero exit (137): out of memory'],
  [1_000, 1, 'task: non-zero exit (1): out of memory'],
  [45_000, 3, 'task: non-zero exit (3)'],
  [45_000, 137, 'task: non-zero exit (137)'],
] as const)
  test(`OOM kills: an exit ${after} ms after one is "${err}"`, async () => {
    const { clock, status, kill, exit } = await running();
    kill();
    await clock.advance(after);
    assert.deepEqual([await exit(code), status().oom_kills], [err, 1]);
  });

test('OOM kills: one that no event has reported explains only an exit by SIGKILL', async () => {
  for (const code of [3, 137]) {
    const { runner, container, exit } = await running();
    container.oomKilled = true;
    runner.resync();
    assert.equal((await exit(code)).endsWith('out of memory'), code === 137);
  }
});
