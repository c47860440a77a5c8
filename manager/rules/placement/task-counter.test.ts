import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../../proto/objects.js';
import { TaskCounter } from './task-counter.js';

test('failures count against a node for five minutes, even if the clock is set back meanwhile', () => {
  const tally = new TaskCounter<string>();
  const task = makeTask({ id: 't', service_id: 'web' });
  const penalty = (now: number): number | undefined => tally.getSpreadStats(task, now).penalties.get('n1');
  const [wrong, right] = [100 * 3_600_000, 3_600_000];
  for (let i = 0; i < 5; i++) tally.recordFailure(task, 'n1', wrong);
  assert.equal(penalty(wrong + 60_000), 5);
  assert.equal(penalty(wrong + 300_000), undefined);
  assert.equal(penalty(right), undefined);
  tally.recordFailure(task, 'n1', right);
  assert.equal(penalty(right), undefined);
});
