import assert from 'node:assert/strict';
import test from 'node:test';
import { runAtEndOfTurn } from './clock.js';
import { SLICE_BYTES, writeSlices } from './listing.js';

test('slices: other events run between two of them, even if the reader never lags', async () => {
  const seen: string[] = [];
  const rest = await writeSlices(
    ['a', 'b', 'c', 'd', 'e'],
    (letter) => letter.repeat(SLICE_BYTES / 2),
    (slice) => {
      seen.push(slice.map((part) => part[0]).join(''));
      runAtEndOfTurn(() => seen.push('other'));
      return Promise.resolve();
    },
  );
  assert.deepEqual([...seen, ...rest.map((part) => part[0])], ['ab', 'other', 'cd', 'other', 'e']);
});
