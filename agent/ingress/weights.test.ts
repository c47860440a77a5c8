import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertEvery } from '../../lib/testing/every.js';
import { computeWeights } from './weights.js';

function weights(stable: number, canaries: number, percent?: number, sticky = false): number[] {
  const targets = Array.from({ length: stable + canaries }, (_, i) => {
    return { key: `t${i}`, service_id: 's', address: '', port: 0, canary: i >= stable };
  });
  const weighted = new Map(
    computeWeights(targets, { sticky, ...(percent !== undefined && { canary_percent: percent }) }),
  );
  return targets.map((target) => weighted.get(target) ?? NaN);
}
const sum = (numbers: number[]): number => numbers.reduce((a, b) => a + b, 0);

test('proxy weights: the share of canaries is exact, within HAProxy’s limit', () => {
  for (const stable of [1, 2, 3, 7, 100])
    for (const canaries of [1, 3, 50])
      for (let percent = 0; percent <= 100; percent++) {
        const all = weights(stable, canaries, percent, percent % 2 === 0);
        assert.equal(100 * sum(all.slice(stable)), percent * sum(all), `${stable} ${canaries} ${percent}`);
        assert.ok(sum(all) > 0);
        assertEvery(all, (weight) => Number.isInteger(weight) && weight <= 256);
      }
});

test('proxy weights: they are small, and a side without tasks leaves all to the other', () => {
  assert.deepEqual(weights(3, 1, 10), [3, 3, 3, 1]);
  assert.deepEqual(weights(2, 1), [1, 1, 1]);
  assert.deepEqual([weights(0, 1, 10), weights(1, 0, 100), weights(0, 1, 0)], [[1], [1], [0]]);
});
