import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from './clock.js';
import { RecentMax } from './recent-max.js';

test('the largest recent value counts for at least one span and at most two', async () => {
  const clock = new SimClock();
  const delays = new RecentMax(clock, 1_000);
  assert.equal(delays.value, 0);
  delays.record(7);
  delays.record(3);
  await clock.advance(1_500);
  delays.record(2);
  assert.equal(delays.value, 7);
  await clock.advance(1_000);
  assert.equal(delays.value, 2);
  await clock.advance(5_000);
  assert.equal(delays.value, 0);
});
