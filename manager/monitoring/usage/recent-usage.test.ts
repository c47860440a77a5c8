import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, type Millis } from '../../../lib/clock.js';
import { SAMPLE_INTERVAL, type Use } from '../../../model/usage/use.js';
import { newNode, newTask, web } from '../../testing/dispatcher.js';
import { storeWith } from '../../testing/store.js';
import type { MinuteUsage } from './minute.js';
import { RecentUsage } from './recent-usage.js';

const MINUTE = 60_000;
const A = { id: 'a', node_id: 'n1' };

/** The tasks a and b of "web" run on n1, and c on n2. The clock is at the beginning of a minute. */
async function setUp() {
  const clock = new SimClock();
  const tasks = [newTask('a', 'n1', 'running'), newTask('b', 'n1', 'running'), newTask('c', 'n2', 'running')];
  const store = await storeWith(clock, [web, newNode('n1'), newNode('n2'), ...tasks]);
  const recent = new RecentUsage({ view: store.view, clock });
  const minutes: MinuteUsage[] = [];
  recent.onMinute((minute) => minutes.push(minute));
  recent.start();
  const say = (nodeId: string, uses: Record<string, Use>, age: Millis = 0): void =>
    recent.addSample(nodeId, {
      requests: [],
      age,
      host: { use: { cpu: 2 }, load: age, engine_disk: null, state_disk: null },
      tasks: Object.entries(uses).map(([task_id, use]) => ({ task_id, use })),
    });
  const each = async (periods: number, act: (period: number) => void): Promise<void> => {
    for (let period = 0; period < periods; period++) {
      act(period);
      await clock.advance(SAMPLE_INTERVAL);
    }
  };
  return { clock, start: clock.now(), recent, minutes, say, each };
}

test('recent use: tells the present use of nodes, tasks and services, until a node is silent', async () => {
  const { recent, say, each } = await setUp();
  say('n1', { a: { cpu: 1, memory: 100 }, b: { memory: 50 } });
  say('n2', { c: { cpu: 0.5, memory: 10, sent: 0 } });
  assert.deepEqual(recent.findTaskUsage(A), { cpu: 1, memory: 100 });
  assert.deepEqual(recent.sumByService().get('web'), { cpu: 1.5, memory: 160, sent: 0 });
  assert.equal(recent.getHostSample('n1')?.use?.cpu, 2);
  await each(4, () => say('n2', { c: { cpu: 0.25 } }));
  assert.deepEqual([recent.findTaskUsage(A), recent.getHostSample('n1')], [undefined, undefined]);
  assert.deepEqual(recent.sumByService().get('web'), { cpu: 0.25 });
});

test('recent use: a node is believed only about its own tasks, once each, and once in a period', async () => {
  const { clock, recent, say } = await setUp();
  const tasks = ['a', 'a', 'c', 'unknown'].map((task_id) => ({ task_id, use: { cpu: 1 } }));
  recent.addSample('n1', { age: 0, host: null, tasks, requests: [] });
  assert.deepEqual([...recent.sumByService()], [['web', { cpu: 1 }]]);
  for (let i = 0; i < 120; i++) {
    await clock.advance(500);
    say('n1', { a: { cpu: 1 } });
  }
  assert.equal(recent.listTaskHistory(A, 15 * MINUTE).length, 7);
});

test('recent use: a minute has the mean and the peak of each service’s sum, and a lost sample is no zero', async () => {
  const { clock, start, minutes, say, each } = await setUp();
  await each(6, (period) => {
    say('n1', { a: { cpu: period === 2 ? 7 : 1 }, b: { cpu: 1, memory: 8 } });
    if (period < 3) say('n2', { c: { cpu: 4 } });
  });
  await clock.advance(10 * MINUTE);
  assert.deepEqual(
    minutes.map(({ at }) => at),
    [start],
    'minutes without samples are left out',
  );
  assert.deepEqual(minutes[0]?.services.get('web'), { mean: { cpu: 7, memory: 8 }, peak: { cpu: 12, memory: 8 } });
  assert.deepEqual(minutes[0].nodes.get('n2')?.mean, { cpu: 2 });
});

test('recent use: the means of managers with different nodes add up to that of one with all nodes', async () => {
  const meanWith = async (...nodes: string[]): Promise<number> => {
    const { minutes, say, each } = await setUp();
    await each(8, (period) => {
      for (const node of nodes) if (node === 'n1' || period % 2 === 0) say(node, { a: { cpu: period }, c: { cpu: 3 } });
    });
    return minutes[0]?.services.get('web')?.mean.cpu ?? NaN;
  };
  assert.deepEqual([await meanWith('n1'), await meanWith('n2'), await meanWith('n1', 'n2')], [2.5, 3, 5.5]);
});

test('recent use: a node that measures at the border of two periods has a sample in each', async () => {
  const { clock, recent, say } = await setUp();
  for (let period = 0; period < 12; period++) {
    say('n1', { a: { cpu: 1 } });
    await clock.advance(SAMPLE_INTERVAL + (period % 2 === 0 ? -40 : 40));
  }
  const times = recent.listTaskHistory(A, 15 * MINUTE).map(({ at }) => at);
  assert.deepEqual(
    times.slice(1).map((at, i) => at - (times[i] ?? 0)),
    Array(11).fill(SAMPLE_INTERVAL),
  );
});

test('recent use: a new leader tells the minutes before its term from repeated samples, which count once', async () => {
  const { clock, start, minutes, recent, say } = await setUp();
  await clock.advance(15_000);
  for (let round = 0; round < 2; round++)
    for (let age = 170_000; age >= 0; age -= SAMPLE_INTERVAL) say('n1', { a: { cpu: 1 } }, age);
  assert.equal(recent.listTaskHistory(A, 15 * MINUTE).length, 18);
  await clock.advance(15_000);
  assert.deepEqual(
    minutes.map(({ at, services }) => [at - start, services.get('web')?.mean.cpu]),
    [
      [-2 * MINUTE, 1],
      [-MINUTE, 1],
    ],
  );
});

test('recent use: it keeps 15 minutes, and nothing once the manager no longer leads', async () => {
  const { clock, recent, say, each } = await setUp();
  await each(120, () => say('n1', { a: { cpu: 1 } }));
  assert.ok(recent.listTaskHistory(A, Infinity).length <= 16 * 6);
  assert.equal(recent.listTaskHistory(A, 15 * MINUTE).length, 90);
  await recent.stop();
  assert.deepEqual([recent.findTaskUsage(A), clock.next()], [undefined, undefined]);
});

for (const jump of [-3_600_000, 3_600_000]) {
  test(`recent use: it goes on after the leader’s clock has jumped by ${jump} ms`, async () => {
    const { clock, minutes, recent, say, each } = await setUp();
    await each(12, () => say('n1', { a: { cpu: 1 } }));
    clock.adjust(jump);
    await each(14, () => say('n1', { a: { cpu: 3 } }));
    assert.equal(recent.findTaskUsage(A)?.cpu, 3);
    const last = minutes.at(-1);
    assert.deepEqual([last?.at, last?.services.get('web')?.mean.cpu], [clock.now() - 80_000, 3]);
  });
}
