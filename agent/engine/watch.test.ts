import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import test, { type TestContext } from 'node:test';
import { Backoff } from '../../lib/backoff.js';
import { SimClock, type Clock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { EngineInfo } from './engine.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { watchEngine } from './watch.js';

function watched(t: TestContext) {
  const clock = new SimClock();
  /** No timer of the watch fires before this time. */
  const stall = { until: 0 };
  const stalling: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    after: (ms, fn) => clock.after(Math.max(ms, stall.until - clock.monotonic()), fn),
  };
  const engine = new FakeEngine({ clock });
  const news: string[] = [];
  let isReady = false;
  const { signal, abort } = stopper();
  t.after(abort);
  const backoff = new Backoff({ first: 100, most: 1000, random: new SeededRandom(1) });
  const tell = {
    beforeUp: () => Promise.resolve(void (isReady = true)),
    onUp: () => news.push(isReady ? 'up' : 'up too soon'),
    onDown: () => news.push('down'),
    onEvent: () => undefined,
    onStopping: () => Promise.resolve(),
    runtime: { watch: () => () => undefined },
    onInfo: (info: EngineInfo) => news.push(`${info.cpus} cpus`),
  };
  void watchEngine({ engine, nodeId: 'n1', clock: stalling, backoff, log: silentLog, ...tell }, signal);
  return { clock, engine, news, signal, stall };
}

function stopper(): { signal: AbortSignal; abort: () => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: () => controller.abort() };
}

test('an engine that answers pings stays up, however long it sends no events', async (t) => {
  const { clock, news } = watched(t);
  await clock.advance(600_000);
  assert.deepEqual(news, ['up']);
});

test('changed facts are reported within a minute; a failed request changes nothing', async (t) => {
  const { clock, engine, news } = watched(t);
  await clock.advance(1_000);
  engine.facts.cpus = 4;
  engine.failNext('info', new Error('busy'));
  await clock.advance(60_000);
  assert.deepEqual(news, ['up']);
  await clock.advance(60_000);
  assert.deepEqual(news, ['up', '4 cpus']);
  await clock.advance(600_000);
  assert.deepEqual(news, ['up', '4 cpus']);
});

test('an engine that hangs is down within 15 s, and up again when it answers', async (t) => {
  const { clock, engine, news } = watched(t);
  await clock.advance(1_000);
  for (const call of ['ping', 'events', 'info', 'list'] as const) engine.latency[call] = 60_000;
  await clock.advance(15_000);
  assert.deepEqual(news, ['up', 'down']);
  for (const call of ['ping', 'events', 'info', 'list'] as const) delete engine.latency[call];
  await clock.advance(61_000);
  assert.deepEqual(news, ['up', 'down', 'up']);
});

test('time in which this process stood still does not count against the engine', async (t) => {
  const { clock, engine, news, stall } = watched(t);
  await clock.advance(4_000);
  stall.until = clock.monotonic() + 21_000;
  engine.latency.ping = 20_001; // the answer is read just after the timers that are overdue
  await clock.advance(25_000);
  assert.deepEqual(news, ['up']);
});

test('attempts to reach an engine that stays away leave no listeners behind', async (t) => {
  const { clock, engine, news, signal } = watched(t);
  await clock.advance(0);
  engine.disconnect();
  await clock.advance(60_000);
  assert.deepEqual(news, ['up', 'down']);
  assert.ok(getEventListeners(signal, 'abort').length <= 1, 'at most that of the present pause');
});
