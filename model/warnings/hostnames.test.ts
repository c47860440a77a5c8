import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeServiceSpec, makeTask } from '../../proto/objects.js';
import type { ServiceSpec, Task } from '../../proto/types.js';
import { deriveHostname } from '../task/hostname.js';
import { listHostnameRisks, listRestoredHostnameWarnings } from './hostnames.js';
import { accessTo, formatRisks, named, taskOf } from './testing/cluster.js';

const define = (more: ContainerSpecInput = {}, name = 'mq'): ServiceSpec =>
  makeServiceSpec({
    name,
    task_template: { container_spec: { image: 'rabbitmq:4-management', mounts: [named('mq')], ...more } },
  });
const MQ = define();
const status = { container_status: { container_id: '0123456789abcdef' } };
const OLD = makeTask({ ...taskOf(MQ), running_since: '2027-01-01T00:00:00Z', status });
const NAMED = { ...OLD, default_hostname: deriveHostname(OLD) };

async function warn(spec: ServiceSpec, ...tasks: Task[]): Promise<string> {
  const { cluster, call } = accessTo({});
  const access = { cluster: { ...cluster, listTasks: () => Promise.resolve({ tasks }) }, call };
  const before = tasks[0] && spec.name === MQ.name ? define(tasks[0].spec.container_spec) : null;
  const removed = spec.name === MQ.name ? [] : [MQ.name];
  return formatRisks(await listHostnameRisks({ services: [{ spec, before }], removed }, access));
}

test('RabbitMQ is not warned if its name does not matter', async () => {
  const others = [{ hostname: 'mq' }, { env: ['RABBITMQ_NODENAME=rabbit@mq'] }, { mounts: [] }];
  for (const more of [...others, { image: 'bitnami/rabbitmq:4' }, { image: 'acme/my-rabbitmq' }])
    assert.equal(await warn(define(more), makeTask({ ...OLD, spec: define(more).task_template })), '');
});

test('it is warned only of an inherited name, and asked about a rename', async () => {
  assert.equal(await warn(MQ), '');
  assert.equal(await warn(MQ, NAMED), '');
  assert.match(await warn(MQ, OLD), /if the service is removed.*'0123456789ab'/);
  assert.match(await warn(define({}, 'broker'), NAMED), /^EMPTY_DATA .* with the service's name.*'mq-1-[0-9a-f]{6}'/);
});

test('a hostname that is set, changed or removed is a question, unless it is the present name', async () => {
  const explicit = taskOf(define({ hostname: 'rabbit' }));
  for (const hostname of ['', 'other'])
    assert.match(
      await warn(define({ hostname }), explicit),
      /^EMPTY_DATA .* with this update.*Set "hostname: 'rabbit'"/,
    );
  assert.match(
    await warn(define({ hostname: 'rabbit' }), NAMED),
    /^EMPTY_DATA .* with this update.*'mq-1-[0-9a-f]{6}'/,
  );
  assert.equal(await warn(define({ hostname: 'rabbit' }), explicit), '');
  assert.equal(await warn(define({ hostname: '0123456789ab' }), OLD), '');
  assert.equal(await warn(define({ hostname: 'rabbit', mounts: [named('new')] }), NAMED), '');
});

test('a restore is warned of an inherited name that the set lacks, and a copy of any name that is not set', () => {
  const restored = { spec: MQ, restored_hostnames: {} };
  assert.match(listRestoredHostnameWarnings(restored, [OLD], false).join(), /changes with the restore/);
  assert.deepEqual(listRestoredHostnameWarnings({ spec: MQ, restored_hostnames: { 1: 'a' } }, [OLD], false), []);
  assert.deepEqual(listRestoredHostnameWarnings(restored, [NAMED], false), []);
  assert.match(listRestoredHostnameWarnings(restored, [], true).join(), /changes in a copy/);
  assert.deepEqual(
    listRestoredHostnameWarnings({ ...restored, spec: define({ hostname: 'rabbit' }) }, [OLD], true),
    [],
  );
});
