import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { VolumeStore } from '../../testing/volumes.js';
import { VolumeApi } from './requests.js';

const { signal } = new AbortController();

/** The true copy of "data" is on h1. `engines`: the volumes that the nodes have, as "h1:data". */
async function setUp(volume: VolumeInput = {}, engines = ['h1:data', 'h2:data']) {
  const store = await VolumeStore.open();
  await store.putVolume({ node_id: 'h1', services: ['db'], has_data: true, in_use: true, generation: 1, ...volume });
  const nodes = { has: new Set(engines), fails: undefined as Error | undefined };
  const answer = (node: string, call: string, { name = '', names }: { name?: string; names?: string[] }) => {
    if (nodes.fails) return Promise.reject(nodes.fails);
    if (call === 'volume-remove') nodes.has.delete(`${node}:${name}`);
    const found = (names ?? ['data']).filter((each) => nodes.has.has(`${node}:${each}`));
    return Promise.resolve({ found: found.map((each) => [each, { bytes: 4096, empty: false, modified: 0 }]) });
  };
  const api = new VolumeApi({
    store: store.store,
    clock: store.clock,
    random: store.options.random,
    callNode: answer as CallNode,
  });
  return {
    store,
    nodes,
    api,
    use: (node: string, ref = 'data') => api.use({ ref, node }, signal),
    remove: (node: string, { name = 'data', force = false } = {}) =>
      api.removeCopy({ copy: { node, name }, force }, signal),
  };
}
const on = (node_id: string, state: 'stale' | 'split' | 'copied', name = '') => ({
  copies: [{ node_id, state, name }],
});

test('use: the chosen copy becomes the true one of a new generation, and the choice can be undone', async () => {
  const { store, use } = await setUp(on('h2', 'split'));
  assert.equal((await use('h2')).generation, 2);
  assert.deepEqual(store.records(), ['data on h2 for db; stale on h1']);
  assert.equal((await use('h1')).has_data, true);
  assert.deepEqual(store.records(), ['data on h1 for db; stale on h2']);
});

test('use and cp: the record notes other data', async () => {
  const { store, api, use } = await setUp(on('h2', 'split'));
  assert.equal((await use('h1')).replacement, null);
  assert.equal((await use('h2')).replacement?.kind, 'choice');
  await api.noteCopy({ name: 'data', node: 'h2' }, signal);
  assert.equal(store.volume().replacement?.kind, 'copy');
});

test('use: choosing the true copy ends a split, even while no node answers', async () => {
  const { store, nodes, use } = await setUp(on('h2', 'split'));
  nodes.fails = swarmError('NODE_AWAY', { node: 'h1', why: 'it is down' });
  assert.equal((await use('h1')).generation, 1);
  assert.deepEqual(store.records(), ['data on h1 for db; stale on h2']);
});

test('use: leaving a running task needs consent if its node counts as ready, but does not answer', async () => {
  const { store, nodes, api, use } = await setUp();
  const task = makeTask({
    ...{ id: 't1', service_id: 's1', service_name: 'db', slot: 1, node_id: 'h1', desired_state: 'running' },
    spec: { container_spec: { mounts: [{ type: 'volume', source: 'data', target: '/data' }] } },
    status: { state: 'running' },
  });
  await store.write(
    { action: 'create', kind: 'service', object: makeService({ id: 's1', spec: { name: 'db' } }) },
    { action: 'create', kind: 'task', object: task },
  );
  nodes.fails = swarmError('NODE_AWAY', { node: 'h1', why: 'it is cut off' });
  await assert.rejects(use(''), { code: 'TASK_MAY_WRITE', message: /db\.1 may still write .* does not answer/ });
  assert.equal(store.volume().generation, 1);
  assert.equal((await api.use({ ref: 'data', node: '', force: true }, signal)).generation, 2);
});

test('use: a backup goes on while the true copy is confirmed, and gives way to any other choice', async () => {
  const { store, use } = await setUp({ ...on('h2', 'split'), operation: { kind: 'backup' } });
  const { operation, generation, copies } = await use('h1');
  assert.deepEqual([operation?.kind, generation, copies[0]?.state], ['backup', 1, 'stale']);
  const chosen = await use('h2');
  assert.deepEqual([chosen.operation, chosen.history.at(-1)?.state], [null, 'cancelled']);
  await store.putVolume({ operation: { kind: 'move' } });
  await assert.rejects(use('h1'), { code: 'VOLUME_BUSY' });
});

test('use: a node without the volume is refused, or the task would start empty', async () => {
  const { store, use } = await setUp(on('h2', 'stale'), ['h1:data']);
  for (const node of ['h2', 'h3']) await assert.rejects(use(node), { code: 'VOLUME_NO_COPY' });
  assert.equal(store.volume().node_id, 'h1');
});

test('use: an empty volume keeps the old data as a stale copy', async () => {
  const { store, use } = await setUp();
  assert.equal((await use('')).has_data, false);
  assert.deepEqual(store.records(), ['data on no node for db; stale on h1']);
});

test('use: the survey after a recovery cannot overrule the choice', async () => {
  const { use } = await setUp({ survey: 'after_recovery' });
  assert.equal((await use('h2')).survey, 'done');
});

test('use: refused during an operation, and where no task is bound to one copy', async () => {
  await assert.rejects((await setUp({ operation: { kind: 'move' } })).use('h2'), { code: 'VOLUME_BUSY' });
  await assert.rejects((await setUp({ services: [] })).use('h2'), { code: 'VOLUME_UNBOUND' });
  await assert.rejects((await setUp({ has_driver: true })).use(''), { code: 'VOLUME_UNBOUND' });
});

test("use: another service's data is taken over only if that service is gone, and then has one record", async () => {
  const { store, use } = await setUp();
  await store.putVolume({ id: 'data@old', node_id: 'h2', services: ['old'], has_data: true, in_use: true });
  await assert.rejects(use('h2', 'h1:data'), { code: 'VOLUME_TAKEN' });
  await store.putVolume({ id: 'data@old', in_use: false });
  await use('h2', 'h1:data');
  assert.deepEqual(store.records(), ['data on h2 for db; stale on h1', 'data@old on no node for old']);
});

test('remove: a stale copy goes from its engine and from the record, also one that was set aside', async () => {
  const copies = [...on('h2', 'stale').copies, ...on('h1', 'stale', 'data.old').copies];
  const { store, nodes, remove } = await setUp({ copies }, ['h1:data', 'h1:data.old', 'h2:data']);
  await remove('h2');
  await remove('h1', { name: 'data.old' });
  assert.deepEqual([store.records(), [...nodes.has]], [['data on h1 for db'], ['h1:data']]);
});

test('remove: any copy that may be the only one with its data needs force', async () => {
  const cases: [VolumeInput, string, RegExp][] = [
    [{}, 'h1', /is the true copy/],
    [{}, 'h2', /is no copy of a volume that the swarm knows/],
    [on('h2', 'split'), 'h2', /may have data that the true copy lacks/],
    [on('h2', 'copied'), 'h2', /was put there by a user/],
    [{ ...on('h2', 'stale'), node_id: '', has_data: false }, 'h2', /no node that is ready has a true copy/],
  ];
  for (const [volume, node, message] of cases) {
    const { nodes, remove } = await setUp(volume);
    await assert.rejects(remove(node), { code: 'VOLUME_NEEDED', message });
    assert.equal(nodes.has.size, 2);
    await remove(node, { force: true });
    assert.equal(nodes.has.has(`${node}:data`), false);
  }
});

test('remove: a stale copy stays while the node with the true one is down', async () => {
  const { store, remove } = await setUp(on('h2', 'stale'));
  await store.setNode('h1', 'down');
  await assert.rejects(remove('h2'), { code: 'VOLUME_NEEDED' });
});

test('remove: a stale copy stays if the true one has vanished from its engine', async () => {
  const { nodes, remove } = await setUp(on('h2', 'stale'), ['h2:data']);
  await assert.rejects(remove('h2'), { code: 'VOLUME_NEEDED', message: /true copy on h1 is missing/ });
  assert.ok(nodes.has.has('h2:data'));
});

test('remove: the record changes only if the node has removed the copy', async () => {
  const { store, nodes, remove } = await setUp(on('h2', 'stale'));
  nodes.fails = swarmError('IN_USE', { kind: 'volume', name: 'data', users: 'containers: db.1' });
  await assert.rejects(remove('h1', { force: true }), { code: 'IN_USE' });
  assert.deepEqual(store.records(), ['data on h1 for db; stale on h2']);
  nodes.fails = undefined;
  await remove('h1', { force: true });
  assert.deepEqual(store.records(), ['data on no node for db; stale on h2']);
});

test('remove: not even force removes a copy during an operation, or reports a missing one as removed', async () => {
  const { remove } = await setUp({ ...on('h2', 'stale'), operation: { kind: 'move', node_id: 'h2' } });
  await assert.rejects(remove('h2', { force: true }), { code: 'VOLUME_BUSY' });
  await assert.rejects(remove('h1', { name: 'other', force: true }), { code: 'VOLUME_NO_COPY' });
});

test("a user's copy replaces what was known of its node, but not the true copy", async () => {
  const { store, api } = await setUp(on('h2', 'stale'));
  for (const node of ['h1', 'h2']) await api.noteCopy({ name: 'data', node }, signal);
  await api.noteCopy({ name: 'unknown', node: 'h3' }, signal);
  assert.deepEqual(store.records(), ['data on h1 for db; copied on h2']);
});

test("a user's copy is the data of a volume on which no task has run yet", async () => {
  for (const node_id of ['', 'h1', 'h2']) {
    const { store, api } = await setUp({ node_id, has_data: false });
    await api.noteCopy({ name: 'data', node: 'h2' }, signal);
    assert.deepEqual([store.records(), store.volume().has_data], [['data on h2 for db'], true], node_id);
  }
});

test('cancel: ends the operation and its hold in one commit', async () => {
  const { api } = await setUp({ operation: { kind: 'backup' }, hold: { since: '2026-01-01T00:00:00Z' } });
  const { operation, hold, history } = await api.cancel('data');
  assert.deepEqual([operation, hold, history.map(({ state }) => state)], [null, null, ['cancelled']]);
  await assert.rejects(api.cancel('data'), { code: 'VOLUME_IDLE' });
});

test('measure: returns the sizes that the node has found', async () => {
  const { api } = await setUp();
  assert.deepEqual(await api.measure('h1', signal), { bytes: { data: 4096 } });
});
