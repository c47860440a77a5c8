import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { WatchEventInput } from '../../../proto/gen/swarm/v1/WatchEvent.js';
import { makeConfig, makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import type { Service, ServiceSpec, UpdateStatus } from '../../../proto/types.js';
import { watchStore } from '../../control/watch.js';
import { localStore } from '../../testing/store.js';
import { createConfigApi } from '../requests/payload-api.js';
import { ServiceApi } from '../requests/services.js';
import { PayloadRemover } from './payload-remover.js';

const status = (state: UpdateStatus['state']): UpdateStatus => makeService({ update_status: { state } }).update_status!;

/** Creates the configs "old" and "new", and a service that is being updated from one to the other. */
async function setUp() {
  const clock = new SimClock();
  const random = new SeededRandom(1);
  const store = localStore(clock);
  const configs = createConfigApi({ store, random });
  const services = new ServiceApi({ store, random, clock });
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const remover = new PayloadRemover({ store, clock, random, log: silentLog, onFatal });
  remover.start();
  const create = (name: string) =>
    configs.create({ spec: makeConfig({ spec: { name, data: Buffer.from(name) } }).spec });
  const [old, next] = [await create('old'), await create('new')];
  const using = ({ id, spec: { name } }: typeof old, image = 'x'): ServiceSpec => {
    const reference = { config_id: id, config_name: name, file: { name: '/page' } };
    return makeServiceSpec({ name: 'web', task_template: { container_spec: { image, configs: [reference] } } });
  };
  const service = makeService({
    id: 'web',
    spec: using(next),
    previous_spec: using(old),
    update_status: status('updating'),
  });
  await store.update(() => [{ action: 'create', kind: 'service', object: service }]);
  const write = async (over: Partial<Service>): Promise<void> => {
    await store.update((view) => [
      { action: 'update', kind: 'service', object: { ...must(view.services.get('web'), 'web'), ...over } },
    ]);
    await clock.advance(0);
  };
  const remove = async (ref: string): Promise<void> => {
    await configs.remove({ ref, when_unused: true });
    await clock.advance(0);
  };
  const names = (): string[] => [...configs.list({ filters: {} })].map(({ spec }) => spec.name);
  const isKept = (): boolean => store.view.configs.get(old.id)?.spec.data.toString() === 'old';
  return { store, configs, services, remover, old, next, create, using, write, remove, names, isKept };
}

test('payload remover: a config that an update may return to is gone for users, and deleted after the update', async () => {
  const { store, configs, services, remover, old, create, using, write, remove, names, isKept } = await setUp();
  await assert.rejects(remove('new'), { message: "config 'new' is in use by the following service: web" });
  const seen: string[] = [];
  const note = ({ action, config }: WatchEventInput): boolean => seen.push(`${action} ${config?.spec?.name}`) > 0;
  const sink = { write: note, onDrain: () => undefined, fail: assert.fail };
  watchStore(store, { service_ids: [], nodes: false, kinds: ['config'] }, sink);
  await remove('old');
  assert.deepEqual([names(), isKept()], [['new'], true]);
  for (const ref of ['old', old.id, old.id.slice(0, 8)]) assert.throws(() => configs.get(ref), { code: 'NOT_FOUND' });
  const other = { ...using(old), name: 'other' };
  await assert.rejects(services.create({ spec: other }), { message: 'config not found: old' });
  await create('old');
  await write({ update_status: status('completed') });
  assert.deepEqual([names(), isKept()], [['new', 'old'], false]);
  assert.deepEqual(seen.slice(3), ['remove old', 'create old']);
  await remover.stop();
});

test('payload remover: a config that a service has returned to is listed again, and stays', async () => {
  const { store, services, remover, old, next, using, write, remove, names, isKept } = await setUp();
  await remove('old');
  const back = { spec: using(old), previous_spec: null, update_status: status('rollback_completed') };
  await write(back);
  assert.deepEqual(names(), ['old', 'new']);
  const update = async (spec: ServiceSpec): Promise<void> => {
    const { version } = must(store.view.services.get('web'), 'web');
    const usual = { rollback: false, registry_auth_from: 'spec', note_reapplied: false } as const;
    await services.update({ ...usual, ref: 'web', version: version.index, spec });
  };
  await update(using(old, 'y'));
  await update(using(next));
  await write({ previous_spec: null, update_status: null });
  assert.deepEqual([names(), isKept()], [['old', 'new'], true]);
  await remover.stop();
});

test('payload remover: a config is kept while the next update has just begun', async () => {
  const { remover, write, remove, isKept } = await setUp();
  await remove('old');
  await write({ update_status: null });
  assert.ok(isKept());
  await write({ update_status: status('completed') });
  assert.ok(!isKept());
  await remover.stop();
});

test('payload remover: a config that a service has returned to stays without a name if another one has it', async () => {
  const { remover, old, create, using, write, remove, names, isKept } = await setUp();
  await remove('old');
  await create('old');
  await write({ spec: using(old), previous_spec: null, update_status: status('rollback_completed') });
  assert.deepEqual([names(), isKept()], [['new', 'old'], true]);
  await remover.stop();
});

test('payload remover: a config is kept until the last task that has it has ended', async () => {
  const { store, remover, old, using, write, remove, isKept } = await setUp();
  const spec = using(old).task_template;
  const task = makeTask({ id: 't', service_id: 'web', desired_state: 'running', status: { state: 'running' }, spec });
  await store.update(() => [{ action: 'create', kind: 'task', object: task }]);
  await remove('old');
  await write({ update_status: status('completed') });
  assert.ok(isKept());
  await store.update((view) => [{ action: 'remove', kind: 'task', object: must(view.tasks.get('t'), 't') }]);
  await write({});
  assert.ok(!isKept());
  await remover.stop();
});
