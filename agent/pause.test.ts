import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, type Clock } from '../lib/clock.js';
import { setResponseTimeout } from './pause.js';

test('setResponseTimeout: a timeout does not end because this process stood still', async () => {
  const clock = new SimClock();
  const stalls = [5_000];
  const stalling: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    after: (ms, fn) => clock.after(Math.max(ms, stalls.pop() ?? 0), fn),
  };
  const start = clock.monotonic();
  const ended: number[] = [];
  setResponseTimeout(stalling, 800, () => ended.push(clock.monotonic() - start));
  await clock.advance(10_000);
  assert.deepEqual(ended, [5_700]);
});
