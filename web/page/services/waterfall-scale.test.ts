import assert from 'node:assert/strict';
import test from 'node:test';
import { computeDurationTicks, formatElapsed } from './waterfall-scale.js';

test('a span has at most two units, and never 60 of the smaller one', () => {
  const texts = [-5, 440, 9_960, 59_600, 80_000, 3_599_900, 7_500_000].map((span) =>
    formatElapsed(span).replace(/\s/g, ' '),
  );
  assert.deepEqual(texts, ['0 s', '0.4 s', '10 s', '1 min', '1 min 20 s', '1 h', '2 h 5 min']);
});

test('the ruler covers any span with a few round steps', () => {
  assert.deepEqual(computeDurationTicks(19_000), [0, 5_000, 10_000, 15_000, 20_000]);
  for (const span of [-3, 0, 1, 499, 5_001, 3e6, 2e7, 9e9]) {
    const ticks = computeDurationTicks(span);
    assert.ok(ticks.length >= 2 && ticks.length <= 6 && (ticks.at(-1) ?? 0) >= span, String(span));
  }
});
