import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { StallWatchdog } from './watchdog.js';

const [MINUTE, HOUR] = [60_000, 3600_000];

function watched(bytesAt: (ms: number) => number, runnableAt = (_ms: number): number => 0) {
  const clock = new SimClock(0);
  const stalls: number[] = [];
  const starvations: number[] = [];
  const watchdog = new StallWatchdog({
    clock,
    stallTimeout: 2 * MINUTE,
    readActivity: () => Promise.resolve({ bytesRead: bytesAt(clock.now()), runnableTime: runnableAt(clock.now()) }),
    onStarvation: () => starvations.push(clock.now()),
    onStall: () => stalls.push(clock.now()),
  });
  return { clock, watchdog, stalls, starvations };
}

test('a command that only reads a few bytes has stalled, once', async () => {
  const { clock, stalls } = watched((ms) => ms / 100);
  await clock.advance(HOUR);
  assert.deepEqual(stalls, [2 * MINUTE]);
});

test('one that reads data may print nothing for hours', async () => {
  const { clock, stalls } = watched((ms) => Math.min(ms, 3 * HOUR));
  await clock.advance(4 * HOUR);
  assert.deepEqual(stalls, [3 * HOUR + 2 * MINUTE]);
});

test('news and waits for a dump put the end off', async () => {
  const { clock, watchdog, stalls } = watched(() => 0);
  await clock.advance(1.5 * MINUTE);
  watchdog.recordProgress();
  await clock.advance(1.5 * MINUTE);
  const resume = watchdog.pause();
  await clock.advance(HOUR);
  resume();
  await clock.advance(HOUR);
  assert.deepEqual(stalls, [HOUR + 5.5 * MINUTE]);
});

test('nothing stalls where the system does not count bytes, or after the end', async () => {
  const blind = watched(() => NaN);
  await blind.clock.advance(HOUR);
  blind.watchdog.stop();
  assert.deepEqual([blind.stalls, blind.clock.next()], [[], undefined]);
});

test('the time in which a command computes or waits for a CPU does not count', async () => {
  const { clock, watchdog, stalls, starvations } = watched(
    () => 0,
    (ms) => Math.min(ms, 10 * MINUTE),
  );
  await clock.advance(HOUR);
  assert.deepEqual([stalls, starvations, watchdog.starvedTime], [[11.5 * MINUTE], [], 9.5 * MINUTE]);
});

test('a silent target is reported on time, although each wakeup waits for a CPU', async () => {
  const { clock, stalls } = watched(
    () => 0,
    (ms) => 0.3 * ms,
  );
  await clock.advance(HOUR);
  assert.deepEqual(stalls, [2 * MINUTE]);
});

test('a command that stays runnable without progress is ended, and its target is not blamed', async () => {
  const { clock, stalls, starvations } = watched(
    () => 0,
    (ms) => ms,
  );
  await clock.advance(HOUR);
  assert.deepEqual([stalls, starvations], [[], [20.5 * MINUTE]]);
});
