import assert from 'node:assert/strict';
import test from 'node:test';
import { inShard, parseShard } from './shards.js';
import { compiledFiles } from './unit.js';

test('shards: each scenario is in exactly one', () => {
  const shards = [1, 2, 3].flatMap((number) => compiledFiles('.e2e.js', { shard: { number, count: 3 } }));
  assert.deepEqual(shards.sort(), compiledFiles('.e2e.js', {}));
});

test('shards: they get equal times, not equal numbers of files', () => {
  const filesOf = (shard: string) => inShard(['1', '2', '6', '3'], parseShard(shard), Number);
  assert.deepEqual([filesOf('1/2'), filesOf('2/2')], [['6'], ['3', '2', '1']]);
});

test('shards: one that does not exist is refused', () => {
  for (const text of ['0/2', '3/2', '2', '', '1/2/3']) assert.throws(() => parseShard(text), /takes K\/N/);
});
