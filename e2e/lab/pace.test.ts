import assert from 'node:assert/strict';
import test from 'node:test';
import { backingOff, steady, type Pace } from './pace.js';

/** Polls for a condition that holds from the time `from` on. */
function poll(pace: Pace, check: number, from: number): { checks: number; late: number } {
  let [now, checks] = [0, 1];
  for (; now < from; checks++) now += check + pace(check, now + check);
  return { checks, late: now - from };
}

test('pace: a long wait with a backoff starts less than a quarter of the commands', () => {
  assert.ok(poll(backingOff, 300, 60_000).checks < poll(steady, 300, 60_000).checks / 4);
});

test('pace: a backoff hardly delays a short wait or a cheap check, and other waits by seconds', () => {
  assert.ok(poll(backingOff, 300, 500).late <= 600);
  assert.ok(poll(backingOff, 2, 60_000).late <= 20);
  for (let from = 60_000; from < 70_000; from += 500) assert.ok(poll(backingOff, 1000, from).late <= 4000);
});
