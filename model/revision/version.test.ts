import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { isSameTaskTemplate, isSameVersion, buildRollbackSpec, withCurrentRegistryLogin } from './version.js';

const spec = (container: ContainerSpecInput = {}, more: ServiceSpecInput = {}, force_update = 0) =>
  makeServiceSpec({
    name: 'web',
    task_template: { container_spec: { image: 'a.test/app:1', ...container }, force_update },
    ...more,
  });
const login = (registry_auth: string) => ({ pull_options: { registry_auth } });
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });

test('replicas, logins, forced restarts and empty settings are no part of a version', () => {
  for (const other of [spec({}, replicas(5)), spec(login('x')), spec({}, {}, 3), spec({ dns_config: {} })])
    assert.ok(isSameVersion(spec(), other));
});

test('a label makes another version with the same tasks, and a variable other tasks', () => {
  const compare = (other = spec()) => [
    isSameVersion(spec(), other),
    isSameTaskTemplate(spec().task_template, other.task_template),
  ];
  assert.deepEqual(compare(spec({}, { labels: { a: '1' } })), [false, true]);
  assert.deepEqual(compare(spec({ env: ['A=1'] })), [false, false]);
});

test('a restored version keeps the present replicas, login and count of restarts', () => {
  const live = spec({ image: 'a.test/app:2', ...login('new') }, replicas(5), 7);
  assert.deepEqual(buildRollbackSpec(spec(login('old'), { labels: { a: '1' } }), live), {
    ...spec(login('new'), { ...replicas(5), labels: { a: '1' } }, 7),
  });
});

test('the size of a job belongs to its version', () => {
  const job = (total_completions: number) => spec({}, { mode: { replicated_job: { total_completions } } });
  assert.equal(isSameVersion(job(1), job(2)), false);
  assert.deepEqual(buildRollbackSpec(job(1), job(2)), job(1));
});

test('a login never goes to another registry', () => {
  const live = spec({ image: 'b.test/app', ...login('of b') }).task_template;
  for (const { task_template: earlier } of [spec(), spec(login('of a'))])
    assert.deepEqual(withCurrentRegistryLogin(live, earlier), earlier);
});

test('a standby stays although the earlier version had two replicas, since those do not return', () => {
  const database = (more: ServiceSpecInput) =>
    makeServiceSpec({
      task_template: {
        container_spec: { mounts: [{ type: 'volume', source: 'db', target: '/data' }] },
        networks: [{ target: 'net' }],
      },
      ...more,
    });
  const live = database({ ...replicas(1), volumes: [{ source: 'db', standby: true }] });
  assert.deepEqual(buildRollbackSpec(database(replicas(2)), live), live);
});
