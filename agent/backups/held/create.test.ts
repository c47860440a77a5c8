import assert from 'node:assert/strict';
import test from 'node:test';
import { isIrreducible } from './create.js';

test("each degree has as many irreducible polynomials as Gauss's formula says", () => {
  const count = (degree: number): number =>
    Array.from({ length: 2 ** degree }, (_, low) => BigInt(2 ** degree + low)).filter(isIrreducible).length;
  assert.deepEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map(count), [2, 1, 2, 3, 6, 9, 18, 30, 56, 99]);
});
