/** Servers on shared storage, with a node that does not say where their folders lead. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { makeNode } from '../../../proto/objects.js';
import { Hosts } from '../../testing/host-path-cluster.js';
import { specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { findSharingProblems } from '../datasets/sharing-problems.js';

const server = (source: string, node: string): SpecOverrides => ({
  task_template: {
    container_spec: { image: 'postgres:15', mounts: [{ type: 'bind', source, target: '/var/lib/postgresql/data' }] },
    placement: { constraints: [`node.hostname==${node}`] },
  },
});

for (const silent of ['h1', 'h2'])
  test(`directories: a link into a network file system counts although ${silent} has not reported on it`, async () => {
    const hosts = await Hosts.start();
    const c = hosts.cluster;
    hosts.put('files', ['h1:/mnt/db', 'h2:/mnt/db', 'h3:/mnt/db'], { shared: true });
    hosts.put('files', ['h1:/mnt/link', 'h2:/mnt/link', 'h3:/mnt/link'], { shared: true, real_path: '/mnt/db' });
    hosts.silent.add(silent);
    await c.deploy('a', server('/mnt/link', 'h1'));
    await c.settle(15_000);
    await c.deploy('b', server('/mnt/db', 'h2'));
    await c.settle(15_000);
    assert.deepEqual([c.shown('a'), c.shown('b')], ['running on h1', 'pending: directory_in_use']);
    const change = { specs: [specOf('c', server('/mnt/db', 'h2'))], remove_services: ['b'] };
    assert.deepEqual(
      runToCompletion(findSharingProblems(c.view, change)).map(({ kind }) => kind),
      ['second_server'],
    );
  });

test('directories: such a link also counts for a server whose node has gone down', async () => {
  const hosts = await Hosts.start();
  const c = hosts.cluster;
  hosts.put('files', ['h2:/mnt/db'], { shared: true });
  hosts.put('files', ['h2:/mnt/link'], { shared: true, real_path: '/mnt/db' });
  hosts.silent.add('h1');
  await c.deploy('a', server('/mnt/link', 'h1'));
  await c.settle(15_000);
  const node = c.view.nodes.get('h1')!;
  const object = makeNode({ ...node, status: { state: 'down', host_reachable: true } });
  await c.change({ action: 'update', kind: 'node', object });
  await c.deploy('b', server('/mnt/db', 'h2'));
  await c.settle(15_000);
  assert.equal(c.shown('b'), 'pending: awaits_volume');
});
