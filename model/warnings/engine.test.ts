import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../proto/objects.js';
import { listEngineWarnings } from './engine.js';

const task = (service: string, node: string, warning: string, desired: 'running' | 'shutdown' = 'running') =>
  makeTask({ service_id: service, service_name: service, node_id: node, desired_state: desired, status: { warning } });

test('engine warnings: one line for each service and text, without replaced tasks', () => {
  const tasks = [
    ...['e', 'd', 'c', 'b', 'a', 'a'].map((node) => task('web', node, 'No memory limit.')),
    task('web', 'f', ''),
    task('db', 'a', 'No memory limit.'),
    task('db', 'b', 'No swap limit.', 'shutdown'),
  ];
  assert.deepEqual(
    listEngineWarnings(tasks, (id) => id.toUpperCase()),
    ['db: the engine on A says: No memory limit.', 'web: the engine on A, B, C and 2 more says: No memory limit.'],
  );
});
