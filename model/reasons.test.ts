import assert from 'node:assert/strict';
import test from 'node:test';
import { toApiJson } from '../proto/api-json.js';
import type { TaskStatusInput } from '../proto/gen/swarm/v1/TaskStatus.js';
import { makeNode, makeService, makeTask } from '../proto/objects.js';
import { getNodeReason, getRefusalCode, getTaskReason, getUpdateReason } from './reasons.js';

const statusOf = (status: TaskStatusInput) => makeTask({ status }).status;

test('reasons: the code decides, whatever the message says', () => {
  const err = 'stopped first: its successor needs its place';
  assert.equal(getTaskReason(statusOf({ err: 'reworded', reason_code: 'stopped_first' })), 'stopped_first');
  assert.equal(getTaskReason(statusOf({ err, reason_code: 'evicted' })), 'evicted');
  assert.equal(getNodeReason({ reason_code: 'farewell' }), 'farewell');
  assert.equal(getUpdateReason({ reason_code: 'in_progress' }), 'in_progress');
  assert.equal(getRefusalCode({ swarmCode: 'NODE_AWAY' }), 'NODE_AWAY');
  assert.equal(getRefusalCode({ swarmCode: undefined }), undefined);
});

test('reasons: a code of a newer version is not guessed from its message', () => {
  assert.equal(getTaskReason(statusOf({ state: 'new', message: 'created', reason_code: 'future' })), undefined);
  assert.equal(getNodeReason({ reason_code: 'future' }), undefined);
});

test('reasons: codes do not change the JSON of an object', () => {
  const status = { message: 'text' };
  const coded = { ...status, reason_code: 'awaits_dependencies', awaited_services: ['db'] };
  const json = (given: typeof status): unknown =>
    toApiJson([makeTask({ status: given }), makeNode({ status: given }), makeService({ update_status: given })]);
  assert.deepEqual(json(coded), json(status));
});
