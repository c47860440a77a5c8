import assert from 'node:assert/strict';
import test from 'node:test';
import type { BackupPolicyInput } from '../../proto/gen/swarm/v1/BackupPolicy.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { VolumePolicyInput } from '../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeBackupPolicy } from '../../proto/blank.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { findBackupRemedy, findStoppingBackup } from '../disruption/backups.js';
import { findUnsavedProgram, findWriteGap } from './write-gaps.js';

const DATA: MountInput = { type: 'volume', source: 'data', target: '/data' };
const SQLITE_FILE: MountInput = { ...DATA, target: '/srv/app.db', volume_options: { subpath: 'app.db' } };

const buildSpec = (container: ContainerSpecInput, policy: VolumePolicyInput = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'db',
    task_template: { container_spec: { mounts: [DATA], ...container } },
    volumes: [{ source: 'data', ...policy }],
  });

/** Returns the gap of the first mount. */
function findGap(input: ContainerSpecInput, policy: BackupPolicyInput = { method: 'freeze' }): string | undefined {
  const { container_spec: container } = buildSpec(input).task_template;
  return findWriteGap(container, container.mounts[0]!, makeBackupPolicy(policy));
}

function needsSave(input: ContainerSpecInput, policy: BackupPolicyInput = { method: 'freeze' }): boolean {
  const { container_spec: container } = buildSpec(input).task_template;
  return findUnsavedProgram(container, container.mounts[0]!, makeBackupPolicy(policy)) !== undefined;
}

test('write gaps: a store must save its memory before a freeze, unless its command says otherwise', () => {
  for (const container of [
    { image: 'redis:7' },
    { image: 'valkey/valkey:8', args: ['--save', '60', '1'] },
    { image: 'own', command: ['redis-server', '/etc/redis.conf'] },
    { image: 'redis', args: ['--appendonly', 'yes', '--appendonly', 'no'] },
    { image: 'bitnami/redis', env: ['REDIS_AOF_ENABLED=no'] },
    { image: 'docker.dragonflydb.io/dragonflydb/dragonfly:v1' },
    { image: 'eclipse-mosquitto:2' },
  ])
    assert.deepEqual([needsSave(container), findGap(container)], [true, undefined], JSON.stringify(container));
  for (const container of [
    { image: 'redis:7', args: ['redis-server', '--appendonly', 'YES'] },
    { image: 'redis:7', command: ['sh', '-c', 'exec redis-server --appendonly "yes" --requirepass "$PASSWORD"'] },
    { image: 'redis/redis-stack-server', env: ['REDIS_ARGS=--appendonly yes'] },
    { image: 'bitnami/redis' },
    { image: 'redis:7', command: ['redis-cli', 'monitor'] },
    { image: 'redis:7', mounts: [{ ...DATA, read_only: true }] },
    { image: 'redis:7', mounts: [{ ...DATA, source: 'logs', target: '/logs' }, DATA] },
    { image: 'mariadb' },
  ])
    assert.deepEqual([needsSave(container), findGap(container)], [false, undefined], JSON.stringify(container));
});

test('write gaps: a stop, a dump or a SAVE gets the memory into the backup', () => {
  const redis = { image: 'redis' };
  assert.equal(needsSave(redis, { method: 'stop' }), false);
  assert.equal(needsSave(redis, { method: 'dump' }), false);
  assert.equal(needsSave(redis, { method: 'live', before: ['redis-cli', 'SAVE'] }), false);
  assert.equal(needsSave(redis, { method: 'live', before: ['redis-cli', 'bgsave'] }), true);
});

test('write gaps: a Redis that was told never to save is not made to', () => {
  for (const args of [
    ['--save', ''],
    ['sh', '-c', "redis-server --save '' --port 1"],
  ])
    assert.deepEqual([needsSave({ image: 'redis', args }), findGap({ image: 'redis', args })], [false, 'memory']);
});

test('write gaps: only a dump has the log of a SQLite file that is mounted alone', () => {
  const alone = { mounts: [SQLITE_FILE] };
  for (const method of ['freeze', 'stop', 'live'] as const) assert.equal(findGap(alone, { method }), 'sqlite_log');
  assert.equal(findGap(alone, { method: 'dump' }), undefined);
  assert.equal(findGap({ mounts: [SQLITE_FILE, { ...DATA, target: '/srv' }] }), undefined);
  assert.equal(
    findGap({ mounts: [{ ...DATA, target: '/acme.json', volume_options: { subpath: 'acme.json' } }] }),
    undefined,
  );
});

test('write gaps: the forecast knows that a freeze stops a program which cannot be asked to save', () => {
  const stops = (image: string): boolean =>
    findStoppingBackup(buildSpec({ image }, { backup: { method: 'freeze' } })) !== undefined;
  assert.deepEqual([stops('eclipse-mosquitto'), stops('redis')], [true, false]);
});

test('write gaps: no advice on downtime names a method that would have one', () => {
  const advise = (container: ContainerSpecInput) => findBackupRemedy(buildSpec(container), 'data');
  assert.equal(advise({ image: 'redis' }), 'freeze');
  assert.equal(advise({ image: 'redis', args: ['--appendonly', 'yes'] }), 'freeze');
  assert.equal(advise({ image: 'eclipse-mosquitto' }), undefined);
  assert.equal(advise({ mounts: [SQLITE_FILE] }), undefined);
});
