import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { isSameMessage } from './objects.js';

test('isSameMessage agrees with isDeepStrictEqual', () => {
  const values = (): unknown[] => [
    ...[null, undefined, 0, -0, NaN, '', '0', false, [], [0], [0, 1], [[]], [{}], {}, { length: 0 }],
    ...[{ a: undefined }, { b: undefined }, { a: 1 }, { a: 1, b: 2 }, { b: 2, a: 1 }, { a: { b: [1] } }],
    ...[
      Buffer.from('a'),
      Buffer.from('b'),
      { 0: 97 },
      new Map([[1, 2]]),
      new Map(),
      JSON.parse('{"__proto__":{}}') as object,
    ],
  ];
  for (const a of values())
    for (const b of values()) assert.equal(isSameMessage({ a }, { a: b }), isDeepStrictEqual(a, b));
});
