import assert from 'node:assert/strict';
import test from 'node:test';
import { alignToTick } from './timer-alignment.js';

const dueAt = (now: number, period: number): number => now + alignToTick({ monotonic: () => now }, period);

test('beats: timers that begin at different times fire together, and one that was early does not fire twice', () => {
  assert.deepEqual([dueAt(1_000, 500), dueAt(1_320, 500), dueAt(507, 1_000), dueAt(999, 500)], Array(4).fill(1_500));
});

test('beats: other periods keep their length', () => {
  assert.deepEqual([dueAt(1_320, 250), dueAt(1_320, 750), dueAt(1_320, 0)], [1_570, 2_070, 1_320]);
});
