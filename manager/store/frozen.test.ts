import assert from 'node:assert/strict';
import test from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInThisContext } from 'node:vm';
import { assertEvery } from '../../lib/testing/every.js';
import { makeNode } from '../../proto/objects.js';
import { toFrozenCopy } from './frozen.js';

test('stored objects share their hidden class, also those that were made by a spread', () => {
  setFlagsFromString('--allow-natives-syntax');
  const haveSameClass = runInThisContext('(a, b) => %HaveSameMap(a, b)') as (a: unknown, b: unknown) => boolean;
  const node = makeNode({});
  const nodes = Array.from({ length: 100 }, (_, i) => toFrozenCopy({ ...node, id: `n${i}` }));
  assertEvery(nodes, (one) => Object.isFrozen(one.spec) && haveSameClass(one, nodes[0]));
});

test('stored bytes do not keep the message that they were decoded from', () => {
  const message = Buffer.alloc(100_000, 'abc');
  const { spec, keys } = toFrozenCopy({
    id: 's',
    spec: { data: message.subarray(1, 4) },
    keys: [message.subarray(4, 7)],
  });
  assertEvery([spec.data, ...keys], (bytes) => bytes.buffer.byteLength === 3);
  assert.equal(spec.data.toString(), 'bca');
});
