import assert from 'node:assert/strict';
import test from 'node:test';
import { assertEvery } from './every.js';

test('assertEvery: refuses an empty list, and shows a wrong item', () => {
  const isEven = (n: number): boolean => n % 2 === 0;
  assertEvery([2, 4], isEven);
  assert.throws(() => assertEvery([], isEven, 'even'), { message: 'even: the list is empty' });
  assert.throws(() => assertEvery([2, 7], isEven, 'even'), { message: 'even: false for 1 of 2 items, such as 7' });
});
