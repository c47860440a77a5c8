import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { makeNode } from '../../proto/objects.js';
import type { StoreChange, StoreView } from '../store/types.js';
import { localStore } from '../testing/store.js';
import { commitBatches, commitFirstBatch } from './commit-batches.js';

const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i}`);
const create = (_: StoreView, batch: readonly string[]): StoreChange[] =>
  batch.map((id) => ({ action: 'create', kind: 'node', object: makeNode({ id }) }));

/** A store that accepts at most `most` changes at a time. */
function smallStore(most: number) {
  const store = localStore(new SimClock());
  const sizes: number[] = [];
  store.watch(({ events }) => sizes.push(events.length));
  const update = store.update.bind(store);
  store.update = (decide) => {
    const bytes = decide(store.view).length;
    return bytes > most ? Promise.reject(swarmError('RAFT_ENTRY_TOO_LARGE', { bytes, limit: most })) : update(decide);
  };
  return { store, sizes };
}

test('manager: batches keep to the limit of changes', async () => {
  const { store, sizes } = smallStore(1_000);
  await commitBatches(store, ids(450), create);
  assert.deepEqual(sizes, [200, 200, 50]);
});

test('manager: a batch that is too large for one raft entry is halved until it fits, in order', async () => {
  const { store, sizes } = smallStore(2);
  await commitBatches(store, ids(7), create);
  assert.deepEqual(sizes, [1, 2, 2, 2]);
  assert.deepEqual(
    [...store.view.nodes.values()].map(({ id }) => id),
    ids(7),
  );
});

test('manager: one change that is too large by itself is an error', async () => {
  const { store } = smallStore(0);
  await assert.rejects(commitBatches(store, ids(2), create), (error) => hasCode(error, 'RAFT_ENTRY_TOO_LARGE'));
});

test('the first batch keeps the limits on the number of changes and on their bytes', async () => {
  for (const [labelBytes, count, fitting] of [
    [1, limits.transaction_changes_max + 1, limits.transaction_changes_max],
    [limits.raft_entry_bytes_max / 3, 4, 2],
  ] as const) {
    const store = localStore(new SimClock());
    const spec = { labels: { a: 'x'.repeat(labelBytes) } };
    await commitFirstBatch(store, () =>
      ids(count).map((id) => ({ action: 'create', kind: 'node', object: makeNode({ id, spec }) })),
    );
    assert.equal(store.view.nodes.size, fitting);
  }
});
