import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR, SECOND, SimClock, type Millis } from '../../lib/clock.js';
import { LoadAwareClock } from './load-aware-clock.js';

/** Starts a timer of 30 s on a host that is saturated at first. */
function startTimer(saturatedFor: Millis) {
  const clock = new SimClock(0);
  const readHostTimes = () => ({ cores: 1, busy: 0, idle: Math.max(0, clock.now() - saturatedFor) / 2 });
  const firedAt: number[] = [];
  const cancel = new LoadAwareClock(clock, { readHostTimes }).after(30 * SECOND, () => firedAt.push(clock.now()));
  return { clock, cancel, firedAt };
}

test('a timer is on time while a CPU is idle, and up to ten times as slow on a saturated host', async () => {
  for (const [saturated, expected] of [
    [0, 30],
    [100, 120],
    [Infinity, 300],
  ] as const) {
    const { clock, firedAt } = startTimer(saturated * SECOND);
    await clock.advance(HOUR);
    assert.deepEqual(
      firedAt.map((ms) => Math.round(ms / SECOND)),
      [expected],
    );
  }
});

test('a timer can be cancelled after it was prolonged', async () => {
  const { clock, cancel, firedAt } = startTimer(Infinity);
  await clock.advance(60 * SECOND);
  cancel();
  assert.deepEqual([firedAt, clock.next()], [[], undefined]);
});
