// Tier: rest
/** Three clusters share one target: production, a spare one for a drill, and the one after production's loss. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { clusterIdOf, Vault } from './vault.js';

test("backup sets: after a drill, a real restore does not take the drill's old data", async (t) => {
  const production = await clusterWith(t, [], () => Cluster.up(t, 3, 1));
  if (!production) return;
  const { lab } = production;
  const [vault, repositories] = [new Vault(t), ['s_data', '_stack.s']];
  const clusterOn = async (host: string) => {
    const cluster = { swarm: (...args: string[]) => lab.swarm(host, args) };
    await lab.startSwarmd(host);
    await cluster.swarm('init', '--advertise-addr', lab.address(host), '--dispatcher-heartbeat', '30s');
    await vault.addTo(cluster, repositories);
    return cluster;
  };
  await production.waitLongForNodes();
  await vault.addTo(production, repositories);
  const app = {
    image: 'busybox',
    init: true,
    command: 'sleep 1d',
    volumes: ['data:/data'],
    deploy: { update_config: { monitor: '1s' } },
  };
  const stack = { 'x-backup': { to: 'vault', schedule: '@never' }, services: { app }, volumes: { data: {} } };
  await production.swarm(
    'stack',
    'deploy',
    '--resolve-image',
    'never',
    '-c',
    folder(t)('s.yml', JSON.stringify(stack)),
    's',
  );
  const record = async (month: string) => {
    await production.swarm('exec', 's_app', 'sh', '-c', `echo ${month} >>/data/ledger`);
    await production.swarm('stack', 'backup', 's');
  };

  await record('january');
  const [spare, next, id] = await Promise.all([clusterOn('h2'), clusterOn('h3'), clusterIdOf(production)]);
  await spare.swarm('stack', 'restore', 's');
  await record('february');
  await lab.powerOff('h1');
  await spare.swarm('stack', 'backup', 's');

  const refused = await lab.exec('h3', ['swarm', 'stack', 'restore', 's']);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, new RegExp(`--cluster ${id} .* or --cluster .*restored from ${id} as of `));
  await next.swarm('stack', 'restore', '--cluster', id, 's');
  assert.equal(await next.swarm('exec', 's_app', 'cat', '/data/ledger'), 'january\nfebruary\n');
});
