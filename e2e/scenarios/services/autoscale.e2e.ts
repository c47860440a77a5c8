// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from '../cluster.js';

test('autoscale: a service with busy tasks gets more of them, also when one node runs many', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const count = (name: string) => cluster.service(name).spec.mode.replicated?.replicas;
  const create = (name: string, replicas: number, ...command: string[]) => {
    const settings = ['--autoscale', 'min=1,max=11,cpu=80%', '--limit-cpu', '0.03', '--replicas', String(replicas)];
    const place = ['--constraint', 'node.hostname==h2'];
    return cluster.swarm('service', 'create', '--name', name, ...settings, ...place, 'busybox', ...command);
  };
  // Ten tasks at their limit only call for more if at least nine of them are measured.
  await create('busy', 10, 'sh', '-c', 'while :; do :; done');
  await create('idle', 1, 'sleep', '100000');
  await cluster.until('the busy one has grown', () => count('busy') === 11);
  const pretty = await cluster.swarm('service', 'inspect', '--pretty', 'busy');
  assert.match(pretty, /Last Change:.*: from 10 to 11, since each task used \d+% CPU/);
  assert.equal(count('idle'), 1);
});
