import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../../proto/objects.js';
import { MirrorState } from '../mirror.js';
import { isInSummary, getTaskPhase } from './summaries.js';

test('summaries: a task that was given up before it had a node does not wait for ever', () => {
  const task = makeTask({ desired_state: 'shutdown', status: { state: 'pending' } });
  assert.deepEqual([isInSummary(task, new MirrorState()), getTaskPhase(task, new MirrorState())], [false, 'done']);
});
