import assert from 'node:assert/strict';
import test from 'node:test';
import type { Finding, SeedResult } from './seed.js';
import { shrink } from './shrink.js';

const LOSS: Finding = { rule: 'lost numbers', message: '', known: undefined };

/** Steps 2 and 7 lose numbers. Without step 7, step 2 breaks another rule. */
function replay(steps: readonly number[]): Promise<SeedResult> {
  const findings = steps.includes(2) ? [steps.includes(7) ? LOSS : { ...LOSS, rule: 'two servers' as const }] : [];
  return Promise.resolve({ seed: 1, steps, findings, events: [], counts: {} });
}

test('history shrinker: keeps the steps that break the same rule, within its attempts', async () => {
  const result = await replay([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  assert.deepEqual((await shrink(result, LOSS, replay, 20)).steps, [2, 7]);
  assert.deepEqual((await shrink(result, LOSS, replay, 2)).steps, [1, 2, 7, 8, 9, 10]);
});
