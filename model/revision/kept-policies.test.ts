import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { REHEARSE_LABEL } from '../labels.js';
import { listKeptPolicyWarnings, withCurrentPolicies } from './kept-policies.js';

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

const keep = (earlier: ServiceSpecInput, live: ServiceSpecInput) =>
  withCurrentPolicies(makeServiceSpec({ task_template, ...live }), makeServiceSpec({ task_template, ...earlier }));
const policies = (input: ServiceSpecInput) => makeServiceSpec(input).volumes;
const volume_options = { driver_config: { options: { type: 'tmpfs', device: 'tmpfs' } } };
const inMemory: ServiceSpecInput = {
  task_template: { container_spec: { mounts: [{ type: 'volume', source: 'db', target: '/data', volume_options }] } },
};
const inOverlay = { ...task_template, networks: [{ target: 'net' }] };

test('kept policies: another kind of storage under the same name has its own policy', () => {
  assert.deepEqual(keep(inMemory, backup('s3')).volumes, []);
  assert.deepEqual(told(inMemory, backup('s3')), [
    'a rollback ends the current x-backup of volume db, which cannot apply to the earlier version',
  ]);
  assert.deepEqual(keep(backup('s3'), inMemory).volumes, policies(backup('s3')));
  assert.deepEqual(told(backup('s3'), inMemory), []);
});

test('kept policies: only what the earlier version cannot do gives way', () => {
  const archived = { source: 'db', on_loss: 'restore', backup: { target: 's3', method: 'postgres' } } as const;
  const live = { task_template: inOverlay, volumes: [{ ...archived, standby: true }] };
  assert.deepEqual(keep({ task_template: inOverlay }, live).volumes, policies(live));

  const withEntrypoint = { ...inOverlay, container_spec: { ...task_template.container_spec, command: ['sh'] } };
  assert.deepEqual(keep({ task_template: withEntrypoint }, live).volumes, policies({ volumes: [archived] }));

  assert.deepEqual(
    keep(backup('sftp'), live).volumes,
    policies({ volumes: [{ ...archived, backup: { target: 'sftp' } }] }),
  );
  assert.deepEqual(keep({}, live).volumes, policies({ volumes: [{ source: 'db', on_loss: 'wait' }] }));
});

test('kept policies: the backups of the stack return only if the earlier version needs them', () => {
  const findTarget = (earlier: ServiceSpecInput) =>
    keep({ ...earlier, stack_backup: { target: 's3' } }, { task_template: {} }).stack_backup?.target;
  assert.equal(findTarget({}), undefined);
  assert.equal(findTarget({ volumes: [{ source: 'db', on_loss: 'restore' }] }), 's3');
  assert.equal(findTarget({ labels: { [REHEARSE_LABEL]: 'true' } }), 's3');
});
