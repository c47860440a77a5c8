// Tier: promises
/** Checks the figures in docs/internals/raft.md with a tenth of their 10,000 seeds. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { spread } from './failover.js';

const SEEDS = 1000;

test('sim: a leader is replaced within the longest election timeout and some round trips when its machine fails', (t) => {
  const { p50, p99, max } = spread(SEEDS, 'machine');
  t.diagnostic(`p50 ${p50.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms, max ${max.toFixed(0)} ms`);
  assert.ok(max < 850, 'no second election timeout');
  assert.ok(p50 > 300, 'nor is a leader given up before the shortest one');
});

test('sim: a leader is replaced within a few ticks when its process ends, since its connections break', (t) => {
  const { p50, p99, max } = spread(SEEDS, 'process');
  t.diagnostic(`p50 ${p50.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms, max ${max.toFixed(0)} ms`);
  assert.ok(max < 300);
});
