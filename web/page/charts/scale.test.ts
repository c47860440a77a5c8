import assert from 'node:assert/strict';
import test from 'node:test';
import type { UsageChart } from '../../protocol/timeline.js';
import { formatAmount, describeChart, computeAxisMax } from './scale.js';

const MIB = 2 ** 20;
const memory = (peak: number, limit: number): UsageChart => ({
  title: 'Memory',
  unit: 'bytes',
  lines: [{ name: '', means: [null, peak / 2], peaks: [null, peak], mean: peak / 2, peak }],
  limit: { name: 'limit', values: [limit, null] },
});

test('scale: a chart reaches up to its limit, unless that would press the line flat', () => {
  assert.equal(computeAxisMax(memory(100 * MIB, 536_900_000)), 512 * MIB);
  assert.equal(computeAxisMax(memory(10 * MIB, 512 * MIB)), 12 * MIB);
  assert.equal(computeAxisMax({ title: 'CPU', unit: 'cpus', lines: [] }), 0.01);
});

test('scale: the summary has the mean, the peak and the last limit', () => {
  assert.match(describeChart(memory(10 * MIB, 512 * MIB)), /^Memory: mean 5\sMiB, peak 10\sMiB; limit 512\sMiB$/);
});

test('scale: one error in a minute is not shown as none, and short times are in milliseconds', () => {
  assert.deepEqual(
    [1 / 60, 1234.5].map((rate) => formatAmount('requests/s', rate)),
    ['0.017/s', '1235/s'],
  );
  assert.deepEqual(
    [0.0004, 0.25, 2.5].map((time) => formatAmount('seconds', time)),
    ['0.4\u00a0ms', '250\u00a0ms', '2.5\u00a0s'],
  );
});
