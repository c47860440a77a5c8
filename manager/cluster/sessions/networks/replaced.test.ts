import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../../lib/assert.js';
import { SimClock } from '../../../../lib/clock.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import type { VolumeInput } from '../../../../proto/gen/swarm/v1/Volume.js';
import { makeCluster, makeTask, makeVolume } from '../../../../proto/objects.js';
import type { Node, Task } from '../../../../proto/types.js';
import { newNode, web } from '../../../testing/dispatcher.js';
import { inNetwork, network } from '../../../testing/networks.js';
import { storeWith } from '../../../testing/store.js';
import { computeNodeRecords } from './node-networks.js';
import { NetworkProjection } from './projection.js';

/** The task `old` runs on n1, and its peer on n2. */
async function setUp() {
  const store = await storeWith(new SimClock(), [
    ...[web, network('7', 7), ...['n1', 'n2', 'n3'].map((id) => newNode(id))],
    inNetwork('old', 'n1', 'running', ['10.0.7.2']),
    inNetwork('peer', 'n2', 'starting', ['10.0.7.3'], 'web', [], 2),
  ]);
  const projection = new NetworkProjection(store.view);
  store.watch((commit) => void projection.applyCommit(commit));
  const setTask = (id: string, change: (task: Task) => Partial<Task>) =>
    store.update(({ tasks }) => {
      const task = must(tasks.get(id), id);
      return [{ action: 'update', kind: 'task', object: { ...task, ...change(task) } }];
    });
  const setNode = (id: string, state: Node['status']['state'], host_reachable = false) =>
    store.update(({ nodes }) => {
      const node = must(nodes.get(id), id);
      return [
        { action: 'update', kind: 'node', object: { ...node, status: { ...node.status, state, host_reachable } } },
      ];
    });
  for (const id of ['n1', 'n2', 'n3']) await setNode(id, 'ready');
  const isReplaced = (seenBy = 'n2') => computeNodeRecords(projection, seenBy).endpoints.get('old/7')?.replaced;
  const isServing = () => computeNodeRecords(projection, 'n2').endpoints.get('old/7')?.serving;
  return { store, setTask, setNode, isReplaced, isServing };
}

test('replaced: a task on a lost node is, while its successor has a node that answers', async () => {
  const { store, setTask, setNode, isReplaced } = await setUp();
  await setNode('n1', 'down');
  assert.equal(isReplaced(), false, 'it waits for its node');
  await store.update(() => [inNetwork('next', '', 'pending', [])]);
  await setTask('old', () => ({ desired_state: 'shutdown' }));
  assert.equal(isReplaced(), false, 'its successor fits nowhere');
  await setTask('next', ({ status }) => ({ node_id: 'n3', status: { ...status, state: 'assigned' } }));
  assert.deepEqual([isReplaced(), isReplaced('n1')], [true, false]);
  await setNode('n3', 'down');
  assert.equal(isReplaced(), false);
});

test('replaced: a task that is told to stop without a successor is, only while its node is lost', async () => {
  const { setTask, setNode, isReplaced } = await setUp();
  await setTask('old', () => ({ desired_state: 'remove' }));
  assert.equal(isReplaced(), false);
  await setNode('n1', 'down');
  assert.equal(isReplaced(), true);
  await setNode('n1', 'ready');
  assert.equal(isReplaced(), false);
});

test('serving: a task that stays on a node that is down keeps its traffic while the host answers', async () => {
  const { setTask, setNode, isServing } = await setUp();
  await setNode('n1', 'down', true);
  await setTask('old', ({ status }) => ({ status: { ...status, unheard: true } }));
  assert.equal(isServing(), true);
  await setNode('n1', 'ready', true);
  assert.equal(isServing(), true, 'also until its node reports it again');
  await setNode('n1', 'down', true);
  await setTask('peer', ({ status }) => ({ status: { ...status, state: 'running' } }));
  assert.equal(isServing(), false, 'another task serves');
  await setNode('n2', 'down');
  assert.equal(isServing(), true);
  await setNode('n1', 'down', false);
  assert.equal(isServing(), false);
});

test('serving: a task that was given up keeps its traffic until its successor has a node', async () => {
  const { store, setTask, setNode, isServing } = await setUp();
  await setNode('n1', 'down', true);
  await store.update(() => [inNetwork('next', '', 'pending', [])]);
  await setTask('old', () => ({ desired_state: 'shutdown' }));
  assert.equal(isServing(), true);
  await setTask('next', ({ status }) => ({ node_id: 'n3', status: { ...status, state: 'assigned' } }));
  assert.equal(isServing(), false);
});

test('serving: a task on a node that is down loses its traffic when other data begins to replace its own', async () => {
  const { store, setTask, setNode, isServing } = await setUp();
  const { spec } = makeTask({
    spec: { container_spec: { mounts: [{ type: 'volume', source: 'data', target: '/d' }] } },
  });
  const data = makeVolume({
    id: 'data',
    name: 'data',
    node_id: 'n1',
    services: ['web'],
    has_data: true,
    survey: 'done',
  });
  const setVolume = (change: VolumeInput) =>
    store.update(({ volumes }) => [
      { action: 'update', kind: 'volume', object: makeVolume({ ...must(volumes.get('data'), 'data'), ...change }) },
    ]);
  await store.update(() => [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }) },
    { action: 'create', kind: 'volume', object: data },
  ]);
  await setTask('old', () => ({ spec, service_name: 'web' }));
  await setNode('n1', 'down', true);
  assert.equal(isServing(), true);
  for (const operation of [{ kind: 'restore' }, { kind: 'move', promotion: 'failover' }] as const) {
    await setVolume({ operation: { ...operation, state: 'running' } });
    assert.equal(isServing(), false, operation.kind);
  }
  await setVolume({ operation: null, node_id: 'n3' });
  assert.equal(isServing(), false);
});
