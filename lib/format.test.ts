import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DAY, HOUR, MINUTE } from './clock.js';
import { formatCount, formatBytes, formatSpan, formatWait, pluralize } from './format.js';

test('only a count of 1 takes the singular', () => {
  assert.deepEqual(
    [0, 1, 2].map((count) => formatCount(count, 'node')),
    ['0 nodes', '1 node', '2 nodes'],
  );
  assert.equal(pluralize(2, 'canary', 'canaries'), 'canaries');
});

test('a size takes the largest unit that it fills', () => {
  const sizes = [0, 1023, 1024, 1.756 * 2 ** 30, -(2 ** 20), 2 ** 61];
  assert.deepEqual(
    sizes.map((bytes) => formatBytes(bytes)),
    ['0 B', '1023 B', '1 KiB', '1.76 GiB', '-1 MiB', '2048 PiB'],
  );
});

test('a span takes a unit when it has two of it', () => {
  const spans = [0, 119_000, 2 * MINUTE, 47 * HOUR, 3 * DAY];
  assert.deepEqual(
    spans.map((span) => formatSpan(span)),
    ['1 second', '119 seconds', '2 minutes', '47 hours', '3 days'],
  );
  assert.deepEqual([100, 119_500, 3 * DAY].map(formatWait), ['1 s', '2 min', '72 h']);
});
