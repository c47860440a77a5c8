import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { makeTask } from '../../../proto/objects.js';
import type { Task, TaskState } from '../../../proto/types.js';
import { StageLog } from './stage-log.js';

/** A task that was created at the time 0, and last changed at `at`. */
const taskIn = (state: TaskState, at: number, more: { runsSince?: number; nodeTime?: number } = {}): Task =>
  makeTask({
    id: 't',
    created_at: formatRfc3339(0),
    updated_at: formatRfc3339(at),
    running_since: more.runsSince === undefined ? '' : formatRfc3339(more.runsSince),
    status: { state, timestamp: formatRfc3339(more.nodeTime ?? at) },
  });

function spansAfter(first: Task, ...later: Task[]): string[] {
  const log = new StageLog();
  for (const task of [first, ...later]) log.set(task.id, task);
  return log.listSpans(later.at(-1) ?? first).map(({ stage, from, to }) => `${stage} ${from}-${to ?? ''}`);
}

test('a watched task has a span for each stage, and later changes move none', () => {
  const states = ['new', 'pending', 'assigned', 'accepted', 'preparing', 'ready', 'starting', 'running'] as const;
  const later = [...states.map((state, at) => taskIn(state, at)), taskIn('failed', 20), taskIn('failed', 90)];
  assert.deepEqual(spansAfter(taskIn('new', 0), ...later), [
    'waiting 0-2',
    'placed 2-4',
    'pulling 4-5',
    'queued 5-6',
    'starting 6-7',
    'running 7-20',
  ]);
});

test('a start that the node has not reported is not counted as time in the queue', () => {
  const released = makeTask({ ...taskIn('ready', 8), desired_state: 'running' });
  const spans = spansAfter(taskIn('new', 0), taskIn('ready', 3), released, taskIn('running', 9));
  assert.deepEqual(spans, ['waiting 0-3', 'queued 3-8', 'starting 8-9', 'running 9-']);
});

test('stages that the node has not reported are one span', () => {
  const spansUntil = (state: TaskState) => spansAfter(taskIn('new', 0), taskIn('assigned', 2), taskIn(state, 7));
  assert.deepEqual(spansUntil('running'), ['waiting 0-2', 'unknown 2-7', 'running 7-']);
  assert.deepEqual(spansUntil('failed'), ['waiting 0-2', 'unknown 2-7']);
  assert.deepEqual(spansUntil('rejected'), ['waiting 0-2', 'placed 2-7']);
});

test('what nobody has watched is one span', () => {
  assert.deepEqual(spansAfter(taskIn('running', 50, { runsSince: 7 })), ['unknown 0-7', 'running 7-']);
  assert.deepEqual(spansAfter(taskIn('rejected', 9)), ['unknown 0-9']);
  assert.deepEqual(spansAfter(taskIn('preparing', 3), taskIn('ready', 8)), ['unknown 0-3', 'pulling 3-8', 'queued 8-']);
  assert.deepEqual(spansAfter(taskIn('pending', 30)), ['waiting 0-']);
});

test('the clock of a node cannot move an end before the start, or after the last change', () => {
  const endedAt = (nodeTime: number) => spansAfter(taskIn('failed', 50, { runsSince: 7, nodeTime })).at(-1);
  assert.deepEqual([20, 2, 900].map(endedAt), ['running 7-20', 'running 7-7', 'running 7-50']);
});

test('a removed task is forgotten', () => {
  const log = new StageLog();
  log.set('t', taskIn('new', 0));
  log.delete('t');
  assert.equal(log.listSpans(taskIn('rejected', 9))[0]?.stage, 'unknown');
});
