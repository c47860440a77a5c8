import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode, makeTask } from '../../proto/objects.js';
import { mustAwaitTask } from './succession.js';

const define = (name: string) =>
  makeTask({
    id: name,
    service_name: name,
    spec: { container_spec: { image: 'acme/database', mounts: [{ type: 'volume', source: 'db', target: '/data' }] } },
  });

test("succession: a task waits for another service's task of its image only on a database's files", () => {
  const mustAwait = (database: string): boolean => {
    const node = makeNode({ description: { write_records: [{ service: 'a', volume: 'db', path: '/', database }] } });
    return mustAwaitTask(define('b'), define('a'), 'running', node.description?.write_records ?? []);
  };
  assert.deepEqual([mustAwait('PostgreSQL'), mustAwait('')], [true, false]);
});
