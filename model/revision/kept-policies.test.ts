import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { listKeptPolicyWarnings } from './kept-policies.js';

const task_template = { container_spec: { mounts: [{ type: 'volume' as const, source: 'db', target: '/data' }] } };
const twoServices = (more: ServiceSpecInput) =>
  ['a', 'b'].map((name) => makeServiceSpec({ name, task_template, ...more }));
const told = (earlier: ServiceSpecInput, live: ServiceSpecInput): string[] =>
  listKeptPolicyWarnings(twoServices(earlier), twoServices(live)).map((text) => text.replace(/\..*/, ''));
const backup = (target: string): ServiceSpecInput => ({ volumes: [{ source: 'db', backup: { target } }] });

test('kept policies: each key that differs is named once', () => {
  assert.deepEqual(
    told({ volumes: [{ source: 'db', on_loss: 'wait' }], stack_backup: { target: 's3' } }, backup('s3')),
    [
      'a rollback keeps the current x-backup of volume db',
      'a rollback does not bring back x-on-loss of volume db',
      'a rollback does not bring back x-backup of the stack',
    ],
  );
  assert.deepEqual(told(backup('s3'), backup('sftp')), ['a rollback keeps the current x-backup of volume db']);
});

test('kept policies: no warning for the same policy, or for a policy that returns with its mount or its service', () => {
  assert.deepEqual(told(backup('s3'), backup('s3')), []);
  assert.deepEqual(told(backup('s3'), { task_template: {} }), []);
  assert.deepEqual(listKeptPolicyWarnings(twoServices(backup('s3')), []), []);
});
