import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { TickDelayMeter } from './ticker.js';

test('raft tick delay: the longest recent delay counts, beyond what elections allow for', async () => {
  const clock = new SimClock();
  const delay = new TickDelayMeter(clock);
  await clock.advance(1_000);
  for (const late of [0, 199, 700, 450]) delay.record(late);
  assert.equal(delay.value, 500);
  await clock.advance(40_000);
  assert.equal(delay.value, 0);
});

test('raft tick delay: neither a starting process nor a suspended machine counts as busy', async () => {
  const clock = new SimClock();
  const delay = new TickDelayMeter(clock);
  await clock.advance(999);
  delay.record(900);
  assert.equal(delay.value, 0);
  await clock.advance(1);
  delay.record(3_600_000);
  assert.equal(delay.value, 0);
});
