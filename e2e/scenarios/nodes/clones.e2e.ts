// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

const STATE = '/var/lib/swarm';

/** Simulates a host that was copied while it was off, by copying the state of its daemon to another host. */
async function clone(cluster: Cluster, from: string, to: string): Promise<void> {
  const { lab } = cluster;
  await lab.kill(from, 'swarmd', 'SIGTERM');
  const input = await lab.must(from, ['bash', '-c', `tar -C ${STATE} -cz . | base64`]);
  await lab.startSwarmd(from);
  await cluster.until(`${from} is back`, () => cluster.node(from).status.state === 'ready');
  await lab.must(to, ['bash', '-c', `mkdir -p ${STATE} && base64 -d | tar -C ${STATE} -xz`], { input });
  await lab.startSwarmd(to);
}

test('clones: of two hosts with the same state, the later one is refused, and errors say what to do', async (t) => {
  const cluster = await Cluster.up(t, 4, 2);
  await cluster.waitLongForNodes();
  const { id } = cluster.node('h2');
  const flags = ['--constraint', 'node.hostname==h2'];
  await cluster.swarm('service', 'create', '--name', 'db', ...flags, 'busybox', 'sleep', '100000');
  const info = (host: string) => cluster.lab.swarm(host, ['info']);

  await clone(cluster, 'h2', 'h3');
  await until('h3 knows that it is a copy', async () => /Error: this machine is a copy of node/.test(await info('h3')));
  await until('h2 knows that there is one', async () =>
    /Error: not alone: another machine, at 10\.77/.test(await info('h2')),
  );
  const { stderr } = await cluster.trySwarm('node', 'ls');
  assert.match(
    stderr,
    new RegExp(`is not alone: another machine, at ${cluster.address('h3')}, .* run "swarm leave" there`),
  );
  await until('nothing runs on the copy', async () => {
    return (await cluster.containers('h3')).every(({ running }) => !running);
  });
  await cluster.until('the task runs', () => cluster.running('db')[0]?.node_id === id);
  await cluster.on('h3', 'leave');
  await cluster.join('h3', await cluster.token());
  await cluster.until('there are three nodes', () => {
    return cluster.nodes.filter(({ status }) => status.state === 'ready').length === 3;
  });

  await clone(cluster, 'h1', 'h4');
  assert.match(await info('h4'), /Error: this machine is a copy of node/);
  assert.match(await info('h4'), /Manager: not running/);
  await cluster.swarm('service', 'update', '--force', 'db');
});

test('reinstalled: a manager that returns without its state replaces its former self', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  await lab.kill('h3', 'swarmd');
  await lab.must('h3', ['sh', '-c', `rm -rf ${STATE}/*`]);
  await lab.startSwarmd('h3');
  await cluster.join('h3', await cluster.token('manager'));
  await until('there are three managers, and all are there', async () => {
    const ls = await cluster.swarm('node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}');
    const managers = ls.split('\n').filter((line) => / (Leader|Reachable)$/.test(line));
    return managers.length === 3 && !ls.includes('Unreachable');
  });
  await lab.kill('h2', 'swarmd');
  await cluster.on('h3', 'config', 'create', 'with-two-of-three', '/etc/hostname');
});
