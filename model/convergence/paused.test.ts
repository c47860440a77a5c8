import assert from 'node:assert/strict';
import test from 'node:test';
import type { UpdateStatusInput } from '../../proto/gen/swarm/v1/UpdateStatus.js';
import { makeService, makeTask } from '../../proto/objects.js';
import { adviseOnPausedUpdate, describeNextSteps, adviseOnRollback } from './paused.js';

const steps = (update_status: UpdateStatusInput, previous_spec: object | null = {}) =>
  describeNextSteps(makeService({ spec: { name: 'web' }, previous_spec, update_status }));

test('a rollback is suggested if there is a version to return to', () => {
  assert.match(
    steps({ state: 'paused', message: 'update paused' }) ?? '',
    /service ps --no-trunc web".*service logs web".*service rollback web"/,
  );
  for (const next of [
    steps({ state: 'paused', reason_code: 'previous_failed_too' }),
    steps({ state: 'paused' }, null),
    steps({ state: 'rollback_paused' }),
  ])
    assert.match(next ?? '', /service logs web".*service update web"/);
  for (const state of ['none', 'updating', 'completed', 'rollback_completed'] as const)
    assert.equal(steps({ state }), undefined);
});

test('for a service of a stack, the advice is to change the stack file', () => {
  const spec = { name: 'shop_web', labels: { 'com.docker.stack.namespace': 'shop' } };
  const stepsOf = (previous_spec: object | null) =>
    describeNextSteps(makeService({ spec, previous_spec, update_status: { state: 'paused' } }));
  assert.match(stepsOf(null) ?? '', /to see why\. Then correct the stack file and deploy stack shop again$/);
  assert.match(stepsOf({}) ?? '', /deploy stack shop again, or use "swarm service rollback shop_web"/);
});

test('after a deploy, the way back is that of the stack, and never the rollback of a migration', () => {
  const labels = { 'com.docker.stack.namespace': 'shop' };
  const wayOf = (spec: object, stack_revision = 0) =>
    adviseOnRollback(makeService({ spec: { name: 'shop_x', labels, ...spec }, previous_spec: {}, stack_revision }));
  const job = { mode: { replicated_job: {} } };
  for (const spec of [{}, job]) assert.match(wayOf(spec, 2) ?? '', /^"swarm stack rollback shop"/);
  assert.deepEqual([wayOf(job), wayOf(job, 1), wayOf({ ...job, labels: {} })], [undefined, undefined, undefined]);
  assert.match(wayOf({ ...job, schedule: '@daily' }) ?? '', /^"swarm service rollback shop_x"/);
});

test('only a pull that has failed during the update replaces the advice to correct the service', () => {
  const service = makeService({ update_status: { state: 'paused', started_at: '2026-01-02' } });
  const after = (created_at: string) =>
    adviseOnPausedUpdate(service, [
      makeTask({ created_at, status: { state: 'rejected', reason_code: 'login_refused' } }),
    ]);
  assert.match(after('2026-01-03') ?? '', /"docker login"/);
  assert.match(after('2026-01-01') ?? '', /^Use "swarm service ps/);
});
