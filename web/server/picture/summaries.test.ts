import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../../proto/objects.js';
import { State } from '../mirror.js';
import { isPresent, phaseOf } from './summaries.js';

test('summaries: a task that was given up before it had a node does not wait for ever', () => {
  const task = makeTask({ desired_state: 'shutdown', status: { state: 'pending' } });
  assert.deepEqual([isPresent(task, new State()), phaseOf(task, new State())], [false, 'done']);
});
