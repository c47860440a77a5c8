import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Testimony } from '../../e2e/fleet/orders.js';
import { makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import { differences } from './records.js';

const task = (id: string, node_id: string, network_id: string, desired_state: Task['desired_state'] = 'running') =>
  makeTask({ id, node_id, desired_state, status: { state: 'running' }, networks: [{ network_id }] });

test('records: a witness must have exactly the serving endpoints of the mesh and of its own networks', () => {
  const tasks = [task('t1', 'a', 'own'), task('t2', 'b', 'mesh'), task('t3', 'c', 'other')];
  const truth = { tasks: [...tasks, task('t4', 'b', 'own', 'shutdown')], ingressId: 'mesh', ports: 1 };
  const right = { nodeId: 'a', networks: ['mesh', 'own'], serving: ['t1/own', 't2/mesh'], ports: ['p'], peers: ['b'] };
  const of = (change: Partial<Testimony>): string[] => differences([{ ...right, ...change }], truth);
  assert.deepEqual(of({}), []);
  assert.deepEqual(of({ serving: ['t1/own', 't4/own'] }), [
    'node a lacks the serving endpoints t2/mesh',
    'node a has endpoints that should not serve: t4/own',
  ]);
  assert.deepEqual(of({ networks: ['mesh'], ports: [], peers: [] }), [
    'node a lacks the networks own',
    'node a lacks the peers b',
    'node a has 0 of 1 ports',
  ]);
});
