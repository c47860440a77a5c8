import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SimClock, sleep, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SAMPLE_INTERVAL, type UsageCounters, type Use } from '../../model/usage/use.js';
import { makeTask } from '../../proto/objects.js';
import { FakeMeter } from '../testing/fake-meter.js';
import { UsageSampler } from './sampler.js';

/** Each task has a container with the same id. */
function setUp(
  t: TestContext,
  ids: string[],
  ask: (id: string, clock: SimClock) => Promise<UsageCounters> = () => Promise.resolve({}),
) {
  const clock = new SimClock(0);
  const meter = new FakeMeter(clock);
  const got: { at: Millis; uses: Record<string, Use> }[] = [];
  const stop = new AbortController();
  t.after(() => stop.abort());
  const sampler = new UsageSampler({
    meter,
    proxy: undefined,
    engine: { getContainerTotals: (id) => ask(id, clock) },
    tasks: () => ids.map((id) => ({ task: makeTask({ id }), container: { id, pid: 1 } })),
    folders: () => ({ engine: undefined, state: '' }),
    onMeasured: ({ tasks }, at) =>
      got.push({ at, uses: Object.fromEntries(tasks.map(({ task, use }) => [task.id, use])) }),
    clock,
    log: silentLog,
  });
  const run = async (periods: number) => {
    void sampler.run(stop.signal);
    await clock.advance(periods * SAMPLE_INTERVAL - 1);
    return got;
  };
  return { clock, meter, run };
}

test('sampler: the first reading, a counter that starts again and a missing reading give no rate', async (t) => {
  const { meter, run } = setUp(t, ['a']);
  const readings = [
    { cpu: 50, memory: 7, sent: 1000 },
    { cpu: 55, memory: 5, sent: 1000 },
    { cpu: 75, memory: 5, sent: 10 },
    undefined,
    { cpu: 80, memory: 6, sent: 20 },
  ];
  meter.totalsOf = () => readings.shift();
  assert.deepEqual(
    (await run(5)).map(({ uses }) => uses['a']),
    [{ memory: 7 }, { cpu: 0.5, memory: 5, sent: 0 }, { cpu: 2, memory: 5 }, undefined, { memory: 6 }],
  );
});

test('sampler: a jump of the wall clock changes no rate', async (t) => {
  const { clock, run } = setUp(t, ['a']);
  clock.after(5_000, () => clock.adjust(-3_600_000));
  assert.equal((await run(2))[1]?.uses['a']?.cpu, 0.5);
});

test('sampler: without cgroups, it asks the engine for all containers at once, and keeps its rhythm', async (t) => {
  const slow = Array.from({ length: 20 }, (_, i) => `slow${i}`);
  const { meter, run } = setUp(t, [...slow, 'hangs', 'removed', 'ended'], async (id, clock) => {
    if (id === 'removed') throw swarmError('CANCELLED', { why: 'it is gone' });
    await sleep(clock, id === 'hangs' ? 60_000 : 1_000);
    return id === 'ended' ? {} : { cpu: clock.monotonic() / 1_000 };
  });
  meter.totalsOf = () => undefined;
  const got = await run(3);
  assert.deepEqual(
    got.map(({ at }) => at),
    [0, 10_000, 20_000],
  );
  assert.deepEqual(got[2]?.uses, Object.fromEntries(slow.map((id) => [id, { cpu: 1 }])));
});
