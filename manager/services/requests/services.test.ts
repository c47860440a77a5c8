import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { SeededRandom } from '../../../lib/random.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { TaskState } from '../../../proto/types.js';
import { localStore, storeWith } from '../../testing/store.js';
import { ServiceApi } from './services.js';

const spec = (name: string, over: ServiceSpecInput = {}) =>
  makeServiceSpec({ name, task_template: { container_spec: { image: 'busybox:latest' } }, ...over });

function api(store = localStore(new SimClock())): ServiceApi {
  return new ServiceApi({ store, random: new SeededRandom(1), clock: new SimClock() });
}

test('service create: the service is stored once, and then its name is taken', async () => {
  const services = api();
  const web = await services.create({ spec: spec('web') });
  assert.match(web.id, /^[0-9a-z]{25}$/);
  assert.deepEqual(services.get('web'), web);
  for (const name of ['web', 'Web'])
    await assert.rejects(
      services.create({ spec: spec(name) }),
      { code: 'NAME_CONFLICT', message: /service web/ },
      name,
    );
});

test('service create: of two simultaneous ones with the same name, one succeeds, and the other gets an error', async () => {
  const services = api();
  const outcomes = await Promise.allSettled([
    services.create({ spec: spec('web') }),
    services.create({ spec: spec('web') }),
  ]);
  assert.deepEqual(outcomes.map((outcome) => outcome.status).sort(), ['fulfilled', 'rejected']);
  assert.equal([...services.list({ filters: {} })].length, 1);
});

test('service get: by id, name and beginning of the id; ambiguous and missing ones are errors', async () => {
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'service', object: makeService({ id: 'abc1', spec: spec('web') }) },
    { action: 'create', kind: 'service', object: makeService({ id: 'abd2', spec: spec('db') }) },
  ]);
  const services = api(store);
  for (const ref of ['abc1', 'web', 'abc']) assert.equal(services.get(ref).id, 'abc1', ref);
  assert.throws(() => services.get('ab'), {
    code: 'AMBIGUOUS',
    message: /ab is ambiguous \(2 matches found\): .* abc1 \(web\), abd2 \(db\)$/,
  });
  assert.throws(() => services.get('zz'), { code: 'NOT_FOUND', message: 'service zz not found' });
  assert.throws(() => services.get(''), { code: 'MISSING_FIELD' });
});

test('service update: one based on an old version is refused, and nothing changes', async () => {
  const services = api();
  const { id, version } = await services.create({ spec: spec('web') });
  const two = spec('web', { mode: { replicated: { replicas: 2 } } });
  const updated = await services.update({
    ref: id,
    version: version.index,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
    spec: two,
  });
  assert.equal(updated.spec.mode.replicated?.replicas, 2);
  assert.equal(updated.previous_spec?.mode.replicated?.replicas, 1);
  await assert.rejects(
    services.update({
      ref: id,
      version: version.index,
      rollback: false,
      registry_auth_from: 'spec',
      note_reapplied: false,
      spec: spec('web'),
    }),
    {
      code: 'OUT_OF_DATE',
    },
  );
  assert.deepEqual(services.get(id), updated);
});

test('service update: an unchanged specification writes nothing', async () => {
  const services = api();
  const created = await services.create({ spec: spec('web') });
  const again = await services.update({
    ref: 'web',
    version: created.version.index,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
    spec: spec('web'),
  });
  assert.deepEqual(again, created);
});

test('service update: an unchanged specification resumes a paused update, and keeps the version to roll back to', async () => {
  const [before, now] = [spec('web'), spec('web', { labels: { a: 'b' } })];
  const paused = makeService({ id: 's', spec: now, previous_spec: before, update_status: { state: 'paused' } });
  const services = api(await storeWith(new SimClock(), [{ action: 'create', kind: 'service', object: paused }]));
  const { version } = services.get('web');
  const resumed = await services.update({
    ref: 'web',
    version: version.index,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
    spec: now,
  });
  assert.deepEqual([resumed.update_status?.state, resumed.update_status?.undated], ['updating', true]);
  assert.deepEqual(resumed.previous_spec, before);
});

test('service update: a requested rollback restores the previous specification, and a second one undoes the first', async () => {
  const services = api();
  const { version } = await services.create({ spec: spec('web') });
  await assert.rejects(
    services.update({
      ref: 'web',
      version: version.index,
      rollback: true,
      registry_auth_from: 'spec',
      note_reapplied: false,
      spec: null,
    }),
    {
      code: 'NO_PREVIOUS_SPEC',
    },
  );
  const two = spec('web', { labels: { v: '2' } });
  const updated = await services.update({
    ref: 'web',
    version: version.index,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
    spec: two,
  });
  const back = await services.update({
    ref: 'web',
    version: updated.version.index,
    rollback: true,
    registry_auth_from: 'spec',
    note_reapplied: false,
    spec: null,
  });
  assert.deepEqual(back.spec, spec('web'));
  assert.deepEqual(back.previous_spec, two);
  assert.deepEqual(
    [back.update_status?.state, back.update_status?.message],
    ['rollback_started', 'manually requested rollback'],
  );
});

test('service update: name and mode cannot change', async () => {
  const services = api();
  const { version } = await services.create({ spec: spec('web') });
  const request = {
    ref: 'web',
    version: version.index,
    rollback: false,
    registry_auth_from: 'spec',
    note_reapplied: false,
  } as const;
  await assert.rejects(services.update({ ...request, spec: spec('shop') }), {
    code: 'INVALID_FIELD',
    message: /renaming/,
  });
  await assert.rejects(services.update({ ...request, spec: spec('web', { mode: { global: {} } }) }), {
    code: 'MODE_CHANGE',
  });
});

test('service update: an update without changes is recorded where clients look for it, until something changes', async () => {
  const services = api();
  await services.create({ spec: spec('web') });
  const update = async (wanted: ServiceSpec, note_reapplied: boolean) => {
    const { version } = services.get('web');
    const request = { ref: 'web', version: version.index, rollback: false, registry_auth_from: 'spec' } as const;
    const { reapplied, version: next } = await services.update({ ...request, note_reapplied, spec: wanted });
    return [reapplied, next.index > version.index];
  };
  assert.deepEqual(await update(spec('web'), false), [false, false]);
  assert.deepEqual(await update(spec('web'), true), [true, true]);
  assert.deepEqual(await update(spec('web'), true), [true, false], 'once is enough');
  assert.deepEqual(await update(spec('web', { labels: { a: 'b' } }), true), [false, true]);
});

test('service update: a scale beyond the limits is refused, but one with other changes or from a stack is corrected', async () => {
  const autoscale = { min: 2, max: 10, cpu_percent: 70 };
  const scaled = (name: string, replicas: number, over: ServiceSpecInput = {}) =>
    spec(name, { autoscale, mode: { replicated: { replicas } }, ...over });
  const services = api();
  const update = async (wanted: ServiceSpec) => {
    const { version } = services.get(wanted.name);
    const how = { rollback: false, registry_auth_from: 'spec', note_reapplied: true } as const;
    return (await services.update({ ref: wanted.name, version: version.index, spec: wanted, ...how })).spec.mode;
  };
  const labels = { 'com.docker.stack.namespace': 'shop' };
  await services.create({ spec: scaled('web', 3) });
  await services.create({ spec: scaled('shop_web', 3, { labels }) });
  const why = (wanted: number, limits: string) =>
    `the load decides the number of replicas, from 2 to 10, and 0 stops the service. To have ${wanted}, use "swarm service update --autoscale ${limits},cpu=70 web"`;
  await assert.rejects(update(scaled('web', 20)), { code: 'INVALID_SPEC', message: why(20, 'min=2,max=20') });
  await assert.rejects(update(scaled('web', 1)), { code: 'INVALID_SPEC', message: why(1, 'min=1,max=10') });
  const replicas = async (wanted: ServiceSpec) => (await update(wanted)).replicated?.replicas;
  assert.equal(await replicas(scaled('web', 20, { labels: { a: '1' } })), 10);
  assert.equal(await replicas(scaled('shop_web', 20, { labels })), 10);
  assert.equal(await replicas(scaled('shop_web', 1, { labels })), 2);
  for (const possible of [4, 0]) assert.equal(await replicas(scaled('shop_web', possible, { labels })), possible);
  const others = { autoscale: { ...autoscale, min: 3 } };
  assert.equal(await replicas(scaled('shop_web', 0, { labels, ...others })), 0);
});

test('service remove: the service is deleted, and a second removal does not find it', async () => {
  const services = api();
  await services.create({ spec: spec('web') });
  await services.remove({ ref: 'web' });
  await assert.rejects(services.remove({ ref: 'web' }), { code: 'NOT_FOUND' });
});

test('service ls: counts the wanted tasks that run on nodes that are up', async () => {
  const web = makeService({ id: 'web', spec: spec('web', { mode: { replicated: { replicas: 3 } } }) });
  const task = (id: string, node_id: string, state: TaskState, desired_state: TaskState = 'running') =>
    ({
      action: 'create',
      kind: 'task',
      object: makeTask({ id, service_id: 'web', node_id, status: { state }, desired_state }),
    }) as const;
  const store = await storeWith(new SimClock(), [
    { action: 'create', kind: 'node', object: makeNode({ id: 'up', status: { state: 'ready' } }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'lost', status: { state: 'down' } }) },
    { action: 'create', kind: 'service', object: web },
    task('t1', 'up', 'running'),
    task('t2', 'lost', 'running'),
    task('t3', 'up', 'preparing'),
    task('t4', 'up', 'running', 'shutdown'),
  ]);
  const [listed] = api(store).list({ filters: {} });
  assert.deepEqual([listed?.running_tasks, listed?.desired_tasks], [1, 3]);
});

test('service ls: filters are alternatives within a key and conditions across keys', async () => {
  const services = api();
  await services.create({ spec: spec('web', { labels: { tier: 'front' } }) });
  await services.create({ spec: spec('worker', { labels: { tier: 'back' } }) });
  await services.create({ spec: spec('agent', { mode: { global: {} } }) });
  const names = (filters: Record<string, string[]>): string[] =>
    Array.from(
      services.list({ filters: Object.fromEntries(Object.entries(filters).map(([key, values]) => [key, { values }])) }),
      ({ service }) => service.spec.name,
    );
  assert.deepEqual(names({ name: ['w'] }), ['web', 'worker']);
  assert.deepEqual(names({ name: ['w'], label: ['tier=back'] }), ['worker']);
  assert.deepEqual(names({ label: ['tier'] }), ['web', 'worker']);
  assert.deepEqual(names({ mode: ['global', 'replicated-job'] }), ['agent']);
  assert.throws(() => names({ colour: ['red'] }), {
    code: 'INVALID_FILTER',
    message: /'colour'.*id, name, label, mode/,
  });
});

test('service create: a port published at 0.0.0.0 or :: is published at every address', async () => {
  const port = { target_port: 80, publish_mode: 'host' } as const;
  const ports = ['0.0.0.0', '::'].map((host_ip, at) => ({ ...port, published_port: 80 + at, host_ip }));
  const { spec: stored } = await api().create({ spec: spec('web', { endpoint_spec: { ports } }) });
  assert.deepEqual(
    stored.endpoint_spec?.ports.map(({ host_ip }) => host_ip),
    ['', ''],
  );
});
