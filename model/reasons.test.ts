import assert from 'node:assert/strict';
import test from 'node:test';
import { toApiJson } from '../proto/api-json.js';
import type { TaskStatusInput } from '../proto/gen/swarm/v1/TaskStatus.js';
import { makeNode, makeService, makeTask } from '../proto/objects.js';
import { listAwaitedServices, getNodeReason, getRefusalCode, getTaskReason, getUpdateReason } from './reasons.js';

const statusOf = (status: TaskStatusInput) => makeTask({ status }).status;

test('reasons: the code decides, whatever the message says', () => {
  const err = 'stopped first: its successor needs its place';
  assert.equal(getTaskReason(statusOf({ err: 'reworded', reason_code: 'stopped_first' })), 'stopped_first');
  assert.equal(getTaskReason(statusOf({ err, reason_code: 'evicted' })), 'evicted');
  assert.equal(getNodeReason({ message: 'refused: by its owner', reason_code: 'farewell' }), 'farewell');
  assert.equal(getUpdateReason({ message: 'update waits for ever', reason_code: 'in_progress' }), 'in_progress');
  assert.equal(getRefusalCode({ swarmCode: 'NODE_AWAY' }), 'NODE_AWAY');
  assert.equal(getRefusalCode({ swarmCode: undefined }), undefined);
  const waiting = { message: 'service a to be healthy', reason_code: 'awaits_dependencies', awaited_services: ['b'] };
  assert.deepEqual(listAwaitedServices(statusOf(waiting)), ['b']);
});

test('reasons: a code of a newer version is not guessed from its message', () => {
  assert.equal(getTaskReason(statusOf({ state: 'new', message: 'created', reason_code: 'future' })), undefined);
  assert.equal(getNodeReason({ message: 'not alone: …', reason_code: 'future' }), undefined);
});

test('reasons: the messages of versions without codes are recognized', () => {
  const down = 'its node is down: waiting up to a minute for it, since';
  const waiting = 'waiting for service db to be healthy (0 of 1 tasks), service a.b to be created';
  const tasks: [TaskStatusInput, string | undefined][] = [
    [{ state: 'new', message: 'created', err: 'network a not found' }, 'awaits_addresses'],
    [{ state: 'new', message: waiting, err: 'network a not found' }, 'awaits_dependencies'],
    [{ state: 'running', err: 'its node is down, and no other may run it' }, 'node_down'],
    [{ state: 'running', err: `${down} its volume would be empty elsewhere` }, 'awaits_node'],
    [{ state: 'running', err: `${down} the task may still run there` }, 'awaits_node'],
    [{ state: 'shutdown', err: 'stopped first: its successor needs its place' }, 'stopped_first'],
    [{ state: 'running', err: 'its container has ended' }, 'container_ended'],
    [{ state: 'failed', message: 'starting', err: 'no such program' }, 'start_failed'],
    [{ state: 'failed', message: 'started' }, undefined],
    [{ state: 'starting', message: 'starting' }, undefined],
  ];
  for (const [status, reason] of tasks) assert.equal(getTaskReason(statusOf(status)), reason, JSON.stringify(status));
  assert.deepEqual(listAwaitedServices(statusOf({ message: waiting })), ['db', 'a.b']);

  const nodes = ['its daemon restarts', 'not alone: another', 'refused: field', 'in another swarm: its host', ''];
  assert.deepEqual(
    nodes.map((message) => getNodeReason({ message, reason_code: '' })),
    ['restarting', 'copied', 'refused', 'in_another_swarm', undefined],
  );
  const updates = ['update waits for service db to be healthy', 'update paused; the version before has failed too', ''];
  assert.deepEqual(
    updates.map((message) => getUpdateReason({ message, reason_code: '' })),
    ['awaits_dependencies', 'previous_failed_too', undefined],
  );
});

test('reasons: codes do not change the JSON of an object', () => {
  const status = { message: 'text' };
  const coded = { ...status, reason_code: 'awaits_dependencies', awaited_services: ['db'] };
  const json = (given: typeof status): unknown =>
    toApiJson([makeTask({ status: given }), makeNode({ status: given }), makeService({ update_status: given })]);
  assert.deepEqual(json(coded), json(status));
});
