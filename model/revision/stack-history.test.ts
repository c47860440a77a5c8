import assert from 'node:assert/strict';
import test from 'node:test';
import { makeStackRevision } from '../../proto/objects.js';
import type { StackRevision } from '../../proto/types.js';
import { findRollbackTarget } from './stack-history.js';

/** Takes the image ("": no services) and the state of the revisions 1, 2, and so on. */
function targetAfter(...history: [image: string, state: StackRevision['state']][]): number | undefined {
  const revisions = history.map(([image, state], at) => {
    const services = image ? [{ name: 'web', task_template: { container_spec: { image } } }] : [];
    return makeStackRevision({ number: at + 1, state, services });
  });
  return findRollbackTarget(revisions)?.number;
}

test('a deploy that has not succeeded goes back to the last success, or else to the state before', () => {
  assert.equal(targetAfter(['a', 'succeeded'], ['b', 'failed'], ['c', 'converging']), 1);
  assert.equal(targetAfter(['a', 'succeeded'], ['b', 'succeeded'], ['b', 'failed']), 2);
  assert.equal(targetAfter(['a', 'failed'], ['b', 'superseded'], ['c', 'failed']), 2);
  assert.equal(targetAfter(['a', 'failed']), undefined);
});

test('a deploy does not go back to a release from which the user had begun a rollback', () => {
  const history = [
    makeStackRevision({ number: 1, state: 'succeeded' }),
    makeStackRevision({ number: 2, state: 'succeeded' }),
    makeStackRevision({ number: 3, state: 'superseded', cause: 'rolled_back', restores: 1 }),
    makeStackRevision({ number: 4, state: 'failed' }),
  ];
  assert.equal(findRollbackTarget(history)?.number, 1);
});

test('a success goes back to another version that succeeded, and never to no services', () => {
  assert.equal(targetAfter(['a', 'succeeded'], ['b', 'succeeded'], ['c', 'failed'], ['b', 'succeeded']), 1);
  assert.equal(targetAfter(['a', 'failed'], ['', 'succeeded'], ['b', 'succeeded']), undefined);
});
