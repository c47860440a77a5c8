/** Volumes with `o: bind`, with the surveyor, the scheduler and the orchestrator together. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { Hosts, mounting } from '../../testing/host-path-cluster.js';

const MOUNTS = ['/d:volume'];

test('bind volumes: a task goes to the only node with the folder, and stays through updates and drains', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('empty', ['h3:/d']);
  await c.deploy('db', mounting(MOUNTS));
  assert.equal(c.shown('db'), 'running on h3');

  hosts.put('empty', ['h1:/d', 'h2:/d']);
  hosts.put('files', ['h3:/d']);
  for (const name of ['a', 'b', 'c']) await c.deploy(name, mounting([], { constraints: ['node.hostname==h3'] }));
  await c.deploy('db', mounting(MOUNTS, { image: 'app:2' }));
  await c.settle(limits.host_path_poll_max_ms);
  assert.deepEqual([c.task('db').spec.container_spec.image, c.task('db').node_id], ['app:2', 'h3']);

  await c.setSpec('h3', { availability: 'drain' });
  await c.settle(limits.host_path_poll_max_ms);
  assert.deepEqual(
    c.tasks('db').filter(({ node_id }) => node_id !== '' && node_id !== 'h3'),
    [],
  );
  assert.match(c.task('db').status.err, /the data in \/d is on node h3, which is drained/);
});

test('bind volumes: on a file system that all hosts mount, a task leaves a drained node', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h1:/d', 'h2:/d', 'h3:/d'], { shared: true });
  await c.deploy('app', mounting(MOUNTS));
  const first = c.task('app').node_id;
  await c.setSpec(first, { availability: 'drain' });
  await c.settle(limits.host_path_poll_max_ms);
  assert.match(c.shown('app'), new RegExp(`^running on (?!${first})`));
});
