import assert from 'node:assert/strict';
import test from 'node:test';
import { ForwardReplyCache } from './forward-state.js';

test('forwarded proposals: the leader keeps a limited number of replies for each member, over all its restarts', () => {
  const inbound = new ForwardReplyCache(3);
  let index = 0;
  const ask = (from: string, session: number, number: number) =>
    inbound.getOrDecide(from, session, number, () => ++index);
  assert.deepEqual([ask('b', 7, 1), ask('b', 7, 2), ask('c', 7, 1)], [1, 2, 3]);
  assert.deepEqual([ask('b', 7, 1), ask('b', 7, 2), ask('c', 7, 1)], [1, 2, 3], 'repeated, and taken once');
  assert.deepEqual([ask('b', 8, 1), ask('b', 8, 2)], [4, 5], 'after a restart of b');
  assert.deepEqual([ask('b', 7, 1), ask('b', 7, 2)], [undefined, 2], 'the oldest reply was discarded');
  assert.deepEqual([ask('b', 8, 1), ask('c', 7, 1)], [4, 3]);
});
