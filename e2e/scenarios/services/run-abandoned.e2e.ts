// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

test('run: a new leader removes the task of a command that was killed, and keeps that of a living one', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  const leader = await cluster.agreed(['h1', 'h2', 'h3']);
  const host = leader === 'h1' ? 'h2' : 'h1';
  const create = ['service', 'create', '--no-resolve-image', '--init', '--constraint', `node.hostname==${host}`];
  await cluster.swarm(...create, '--name', 'web', 'busybox', 'sleep', '1d');
  const containers = async (...flags: string[]): Promise<string[]> =>
    (await lab.must(host, ['docker', 'ps', '-q', '--filter', 'name=web.run', ...flags])).split('\n').filter(Boolean);

  const living = lab.exec(host, ['swarm', 'run', 'web', 'sh', '-c', 'echo once; until [ -e /go ]; do sleep 1; done']);
  await until('the first runs', async () => (await containers()).length === 1);
  const kept = await containers();
  const killed = lab.exec(host, ['sh', '-c', 'echo $$ > /run/pid; exec swarm run web sleep 1d']);
  await until('both run', async () => (await containers()).length === 2);
  await lab.must(host, ['sh', '-c', 'kill -9 $(cat /run/pid)']);
  await killed;
  await lab.powerOff(leader);

  await until('one is removed', async () => (await containers('-a')).length < 2, { everyMs: 1_000 });
  assert.deepEqual(await containers(), kept);
  await lab.must(host, ['docker', 'exec', ...kept, 'touch', '/go']);
  const { code, stdout } = await living;
  assert.deepEqual([code, stdout], [0, 'once\n']);
  assert.match(await lab.swarm(host, ['timeline', 'web']), /web.run on h\d was stopped: its command has vanished/);
});
