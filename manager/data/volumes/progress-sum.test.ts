import assert from 'node:assert/strict';
import test from 'node:test';
import { ProgressSum } from './progress-sum.js';

test('the progress of several volumes has no total until that cannot grow, and never goes back', () => {
  const sum = new ProgressSum(['files', 'late', 'dump']);
  const steps = [
    () => sum.update('files', { bytes: 9, total_bytes: 10 }),
    () => sum.update('late', { bytes: 1, total_bytes: 100 }),
    () => sum.update('dump', { bytes: 5 }),
    () => sum.finish('dump'),
    () => sum.update('files', {}),
    () => sum.finish('files'),
  ];
  const seen = steps.map((step) => {
    step();
    return `${sum.amount.bytes}/${sum.amount.total_bytes}`;
  });
  assert.deepEqual(seen, ['9/0', '10/0', '15/0', '15/115', '15/115', '16/115']);
});
