import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { makeStackRevision } from '../../../proto/objects.js';
import { listVolumeBindings } from '../../../model/volume/binding.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeTracker } from './tracker.js';

async function tracked(): Promise<VolumeStore> {
  const world = await VolumeStore.open();
  new VolumeTracker(world.options).start();
  return world;
}
const JOB = { mode: { replicated_job: {} } };
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
/** Returns the ids of the records that the task is bound to. */
function boundTo({ view }: VolumeStore, id: string) {
  const task = view.tasks.get(id)!;
  return listVolumeBindings(task, view.services.get(task.service_id)!, view).map(({ volume }) => volume?.id);
}

test('volume records: a new service gets one without a node, and its task waits for a survey', async () => {
  const world = await tracked();
  await world.putService('db');
  const task = await world.addTask('db');
  assert.deepEqual(world.records(), ['data on no node for db']);
  assert.deepEqual([world.volume().survey, world.volume().has_data], ['due', false]);
  assert.deepEqual(boundTo(world, task), ['data']);
});

test('volume records: services that run without a record keep the data that they have, and a job follows them', async () => {
  const world = await VolumeStore.open();
  await world.putService('backup', JOB);
  await world.endTask(await world.addTask('backup', 'h3'), 'complete');
  await world.putService('db');
  await world.endTask(await world.addTask('db', 'h2'));
  await world.addTask('db', 'h1');
  await world.putService('other');
  await world.addTask('other', 'h2');
  new VolumeTracker(world.options).start();
  await world.clock.advance(0);
  assert.deepEqual(world.records(), ['data on h1 for db, backup', 'data@other on h2 for other']);
  assert.ok(world.volume().has_data);
});

test('volume records: a removed service finds its data again, even if its constraints now forbid that node', async () => {
  const world = await tracked();
  await world.putService('db', { volumes: [{ source: 'data', on_loss: 'restore' }] });
  await world.addTask('db', 'h1');
  await world.putVolume({ survey: 'done' });
  await world.removeService('db');
  assert.deepEqual([world.volume().in_use, world.volume().policy.on_loss], [false, 'restore']);

  await world.putService('db', { on: 'h2' });
  await world.addTask('db');
  assert.deepEqual(world.records(), ['data on h1 for db']);
  assert.deepEqual([world.volume().survey, world.volume().policy.on_loss], ['due', 'inherit']);
});

test('volume records: one without data goes with its service', async () => {
  const world = await tracked();
  await world.putService('db');
  await world.addTask('db');
  await world.removeService('db');
  assert.deepEqual(world.records(), []);
});

test('volume records: services share one, unless their constraints keep them apart', async () => {
  const world = await tracked();
  for (const [name, spec] of Object.entries({ pg1: { on: 'h1' }, pg2: { on: 'h2' }, viewer: {} })) {
    await world.putService(name, spec);
    await world.addTask(name);
  }
  assert.deepEqual(world.records(), ['data on no node for pg1, viewer', 'data@pg2 on no node for pg2']);
});

test('volume records: a job goes to the data of a service, even against its own constraints', async () => {
  const world = await tracked();
  await world.putService('db');
  await world.addTask('db', 'h1');
  await world.putService('backup', { ...JOB, on: 'h2' });
  await world.putService('export', { mode: { replicated_job: { max_concurrent: 3 } } });
  assert.deepEqual(boundTo(world, await world.addTask('backup')), ['data']);
  assert.deepEqual(boundTo(world, await world.addTask('export')), ['data']);
  assert.deepEqual(world.records(), ['data on h1 for db, backup']);
});

test('volume records: replicas, global services and parallel jobs have one on each node, and are not bound', async () => {
  for (const spec of [replicas(2), { mode: { global: {} } }, { mode: { replicated_job: { max_concurrent: 2 } } }]) {
    const world = await tracked();
    await world.putService('web', spec);
    await world.addTask('web', 'h1');
    const task = await world.addTask('web', 'h2');
    assert.deepEqual([world.records(), boundTo(world, task)], [['data@h1 on h1', 'data@h2 on h2'], []]);
  }
});

test('volume records: a job for the volume of replicas goes to one that runs', async () => {
  const world = await tracked();
  await world.putService('web', replicas(2));
  await world.addTask('web', 'h1');
  await world.addTask('web', 'h2', { slot: 2 });
  await world.putService('backup', JOB);
  const task = await world.addTask('backup');
  assert.deepEqual(boundTo(world, task), ['data@h1']);
  await world.setNode('h1', 'down');
  assert.deepEqual(boundTo(world, task), ['data@h2']);
});

test('volume records: a service that is scaled up and down returns to its data, and the other copy is split', async () => {
  const world = await tracked();
  await world.putService('web');
  const first = await world.addTask('web', 'h1');
  await world.putService('web', replicas(2));
  await world.addTask('web', 'h2', { slot: 2 });
  assert.deepEqual(world.records(), ['data on h1', 'data@h2 on h2']);
  await world.endTask(first);
  await world.putService('web', replicas(1));
  assert.deepEqual(world.records(), ['data on h1 for web; split on h2']);
});

test('volume records: a name with the slot has one for each slot; one with the node or the task has none', async () => {
  const world = await tracked();
  const sources = { kafka: 'log-{{.Task.Slot}}', cache: 'c-{{.Node.Hostname}}', scratch: 's-{{.Task.ID}}' };
  for (const [name, source] of Object.entries(sources)) {
    await world.putService(name, { ...replicas(2), source });
    await world.addTask(name, 'h1');
    await world.addTask(name, 'h2', { slot: 2 });
  }
  assert.deepEqual(world.records(), ['log-1 on h1 for kafka', 'log-2 on h2 for kafka']);
});

test('volume records: a global service that mounts the volume of a database does not weaken it', async () => {
  const world = await tracked();
  await world.putService('db', { volumes: [{ source: 'data', on_loss: 'wait' }] });
  await world.addTask('db');
  await world.putService('agent', { mode: { global: {} }, volumes: [{ source: 'data', on_loss: 'empty' }] });
  for (const node of ['h1', 'h2']) await world.addTask('agent', node);
  await world.putVolume({ node_id: 'h1' });
  assert.deepEqual(world.records(), ['data on h1 for db', 'data@h2 on h2']);
  assert.equal(world.volume().policy.on_loss, 'wait');
});

test('volume records: commands of a backup run in the service, not in a job with the same policy', async () => {
  const world = await tracked();
  const volumes = [{ source: 'data', backup: { target: 'vault' } }];
  await world.putService('migrate', { ...JOB, volumes });
  await world.addTask('migrate');
  await world.putService('db', { volumes, ...replicas(1) });
  await world.addTask('db');
  assert.equal(world.volume().policy.backup?.service, 'db');
});

test('volume records: the policy stays when an update drops the volume, but not when it drops the policy', async () => {
  const world = await tracked();
  const volumes = [{ source: 'data', on_loss: 'wait' as const, backup: { target: 'vault' } }];
  await world.putService('db', { volumes });
  await world.addTask('db', 'h1');
  const { policy } = world.volume();
  assert.equal(policy.backup?.target, 'vault');

  await world.putService('db', { task_template: { container_spec: { image: 'db:2', mounts: [] } } });
  assert.deepEqual([world.volume().in_use, world.volume().policy], [true, policy]);
  await world.putService('db');
  assert.equal(world.volume().policy.backup, null);
});

test("volume records: a user's copy is stale once a task runs, and a removed node has no copies", async () => {
  const world = await tracked();
  await world.putService('db');
  await world.endTask(await world.addTask('db', 'h1'));
  await world.putVolume({ copies: [{ node_id: 'h2', state: 'copied' }] });
  assert.deepEqual(world.records(), ['data on h1 for db; copied on h2']);
  await world.addTask('db', 'h1');
  assert.deepEqual(world.records(), ['data on h1 for db; stale on h2']);
  await world.write({ action: 'remove', kind: 'node', object: world.view.nodes.get('h2')! });
  assert.deepEqual(world.records(), ['data on h1 for db']);
});

const removeH2 = (world: VolumeStore): Promise<void> =>
  world.write({ action: 'remove', kind: 'node', object: world.view.nodes.get('h2')! });

/** The service `db` has its data on h2, which is removed. Revision 1 of the stack has that service. */
async function loseData(source = 'data'): Promise<VolumeStore> {
  const world = await tracked();
  await world.putService('db', { source });
  await world.endTask(await world.addTask('db', 'h2'));
  const services = [world.view.services.byName('db')!.spec];
  const object = makeStackRevision({ id: 'shop.1', stack: 'shop', number: 1, services });
  await world.write({ action: 'create', kind: 'stack_revision', object });
  await removeH2(world);
  return world;
}
/** Only a specification keeps the record of such data. */
async function loseCache(): Promise<VolumeStore> {
  const world = await loseData();
  await world.putService('db', { volumes: [{ source: 'data', on_loss: 'empty' }] });
  await world.putVolume({});
  return world;
}
const dropRevision = (world: VolumeStore): Promise<void> =>
  world.write({ action: 'remove', kind: 'stack_revision', object: world.view.stackRevisions.get('shop.1')! });

test('volume records: data on a removed node is remembered while the removal of its stack can be undone', async () => {
  const world = await loseCache();
  await world.removeService('db');
  const object = makeStackRevision({ id: 'shop.2', stack: 'shop', number: 2, removal: { target: 1 } });
  await world.write({ action: 'create', kind: 'stack_revision', object });
  assert.deepEqual(world.records(), ['data on h2 for db']);
  await dropRevision(world);
  assert.deepEqual(world.records(), []);
});

test('volume records: a renamed service is bound to its data on a removed node', async () => {
  for (const [source, name] of [
    ['data', 'data'],
    ['data-{{.Task.Slot}}', 'data-1'],
  ] as const) {
    const world = await loseData(source);
    await world.removeService('db');
    await world.putService('renamed', { source });
    await world.addTask('renamed');
    assert.deepEqual(world.records(), [`${name} on h2 for db, renamed`]);
  }
});

test('volume records: data on a removed node is remembered while a rollback may mount it again', async () => {
  const world = await loseCache();
  const { spec } = world.view.services.byName('db')!;
  await world.putService('db', { source: 'other' });
  const object = { ...world.view.services.byName('db')!, previous_spec: spec };
  await world.write({ action: 'update', kind: 'service', object });
  await dropRevision(world);
  assert.deepEqual(world.records(), ['data on h2 for db']);
  await world.removeService('db');
  assert.deepEqual(world.records(), []);
});

test('volume records: a service outside a stack that is created again waits for its data on a removed node', async () => {
  for (const [on_loss, record] of [
    ['wait', 'data on h2 for db'],
    ['empty', 'data on no node for db'],
  ] as const) {
    const world = await loseData();
    await world.putService('db', { volumes: [{ source: 'data', on_loss }] });
    await world.putVolume({});
    await dropRevision(world);
    await world.removeService('db');
    await world.putService('db');
    await world.addTask('db');
    assert.deepEqual(world.records(), [record]);
  }
});

test('volume records: a slot that is scaled away and back waits for its data on a removed node', async () => {
  const world = await tracked();
  const scale = (count: number) => world.putService('db', { source: 'data-{{.Task.Slot}}', ...replicas(count) });
  await scale(2);
  const task = await world.addTask('db', 'h2', { slot: 2 });
  await removeH2(world);
  await scale(1);
  await world.write({ action: 'remove', kind: 'task', object: world.view.tasks.get(task)! });
  await scale(2);
  await world.addTask('db', '', { slot: 2 });
  assert.deepEqual(world.records(), ['data-2 on h2 for db']);
});

test('volume records: of unused data on removed nodes, the oldest beyond the limit is forgotten', async () => {
  const world = await loseData();
  await dropRevision(world);
  const names = Array.from({ length: limits.lost_volumes_max }, (_, index) => `v${index}`);
  for (const name of names) await world.putVolume({ id: name, name, node_id: 'h2', has_data: true, services: ['old'] });
  assert.equal(world.records().length, names.length + 1);
  await world.removeService('db');
  assert.deepEqual(
    new Set(Array.from(world.view.volumes.values(), ({ id }) => id)),
    new Set(['data', ...names.slice(1)]),
  );
});

test('volume records: a service with its own data under that name keeps no record of a cache on a removed node', async () => {
  const world = await loseCache();
  await world.putService('other');
  await world.addTask('other', 'h1');
  await world.removeService('db');
  await dropRevision(world);
  assert.deepEqual(world.records(), ['data@other on h1 for other']);
});
