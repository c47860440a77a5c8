import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask, makeVolume, makeNode } from '../../../proto/objects.js';
import { MirrorState } from '../mirror.js';
import { buildNodeDetails, listNodeVolumes } from './details.js';

test('node.details: a drain lists the tasks that are left, with what keeps each', () => {
  const state = new MirrorState();
  const node = makeNode({ id: 'n1', spec: { availability: 'drain' } });
  state.nodes.set('n2', makeNode({ id: 'n2', spec: { name: 'h2' } }));
  const common = { service_id: 's', service_name: 'web', node_id: 'n1', desired_state: 'running' } as const;
  const tasks = [
    makeTask({ ...common, id: 'first', slot: 1, status: { state: 'running' } }),
    makeTask({ ...common, id: 'second', slot: 2, status: { state: 'running' } }),
    makeTask({ ...common, id: 'ended', slot: 3, status: { state: 'shutdown' } }),
    makeTask({ ...common, id: 'next', slot: 1, node_id: 'n2', replaces: 'first', status: { state: 'preparing' } }),
  ];
  for (const task of tasks) state.tasks.set(task.id, task);
  assert.deepEqual(buildNodeDetails(node, state).drain?.left, [
    { taskId: 'first', reason: 'its replacement on h2 is preparing' },
    { taskId: 'second', reason: '' },
  ]);
  assert.equal(buildNodeDetails(state.requireNode('h2'), state).drain, null);
});

test('node.volumes: the copies in use on the node, and those that were left behind there', () => {
  const volumes = [
    makeVolume({ id: 'moved', node_id: 'n2', copies: [{ node_id: 'n1', state: 'stale' }] }),
    makeVolume({ id: 'here', node_id: 'n1' }),
    makeVolume({ id: 'elsewhere', node_id: 'n2' }),
  ];
  assert.deepEqual(
    listNodeVolumes('n1', volumes, new Map()).map(({ id, copy }) => `${id} ${copy.status}`),
    ['here in use', 'moved old'],
  );
});
