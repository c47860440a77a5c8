import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { nextFile, takeStock } from './processor-time.js';

const PER_CORE = { always: 1, most: 1.5 };

test('next file: the first one for each core that other programs leave free, and at least one', () => {
  const next = (running: number[], free: number) => nextFile({ waiting: [1, 1], running }, PER_CORE, free);
  assert.deepEqual([next([], 0), next([1], 0), next([1], 1), next([1], 1.9), next([1, 1], 1.9)], [0, -1, -1, 0, -1]);
  assert.equal(nextFile({ waiting: [], running: [] }, PER_CORE, 2), -1);
});

test('next file: a light one uses what the others leave, up to the limit', () => {
  const next = (running: number[]) => nextFile({ waiting: [0.9, 0.5, 0.1], running }, PER_CORE, 2);
  assert.deepEqual([next([0.5, 0.5]), next([0.9, 0.5]), next([1, 1]), next([0.1, 0.1, 0.1])], [0, 1, -1, -1]);
});

test('processor time: what this process and its children use counts as ours', () => {
  const before = takeStock();
  const end = performance.now() + 50;
  while (process.cpuUsage().user < 100_000 || performance.now() < end);
  spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 200_000);']);
  const after = takeStock();
  const ours = after.ours - before.ours;
  assert.ok(ours >= 0.2, `${ours} s`);
  assert.ok(after.all - before.all >= ours - 0.05, 'of all that was used');
  assert.ok(after.of(process.pid) >= before.of(process.pid));
});
