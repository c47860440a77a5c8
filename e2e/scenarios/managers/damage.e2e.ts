// Tier: rest
/** What a user sees when files on a manager's disk are damaged, and the command that `swarm info` recommends. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const STATE = '/var/lib/swarm';
const BACKUP = '/var/lib/swarm-backup';

test('damage: the only manager recovers from lost files and a damaged log, and its containers run on', async (t) => {
  const cluster = await Cluster.up(t, 2, 2);
  const chapter = chapters(t);
  const { lab } = cluster;
  const damaged = async (script: string): Promise<string> => {
    await lab.kill('h1', 'swarmd', 'SIGTERM');
    await lab.must('h1', ['sh', '-c', `cd ${STATE} && ${script}`]);
    await lab.startSwarmd('h1');
    return cluster.on('h1', 'info');
  };
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', 'busybox', 'sleep', '100000');
  const before = [await cluster.containers('h1', 'web'), await cluster.containers('h2', 'web')];
  const assertUntouched = async (): Promise<void> => {
    await until('both nodes are ready', async () => {
      const { stdout } = await cluster.tryOn('h1', 'node', 'ls', '--format', '{{.Status}}');
      return stdout === 'Ready\nReady\n';
    });
    assert.deepEqual([await cluster.containers('h1', 'web'), await cluster.containers('h2', 'web')], before);
  };
  await cluster.on('h1', 'backup', BACKUP);

  await chapter('small files that are empty or gone are put back', async () => {
    assert.match(await damaged('rm node.json && : > manager-keys.json && rm -r certificates'), /^Swarm: active/);
    await assertUntouched();
  });

  await chapter('a damaged log: the backup takes its place', async () => {
    const info = await damaged('rm raft/log/CURRENT');
    assert.match(info, /Error: the raft log in \S+ is damaged: .* run "swarm restore FILE" here/);
    const restored = await cluster.tryOn('h1', 'restore', '--advertise-addr', cluster.address('h1'), BACKUP);
    assert.equal(restored.code, 0, restored.stderr);
    assert.match(restored.stdout, /is that node again/);
    assert.match(restored.stderr, /The damaged state that was on this host is in \/var\/lib\/swarm\/replaced-/);
    await assertUntouched();
  });

  await chapter('a host that has forgotten its swarm and founds another: `node ls` says why it is down', async () => {
    await lab.kill('h2', 'swarmd');
    await lab.must('h2', ['sh', '-c', `rm -r ${STATE}/*`]);
    await lab.startSwarmd('h2');
    await cluster.on('h2', 'init', '--advertise-addr', cluster.address('h2'));
    await until('the manager has seen whose it is', async () =>
      /Warning: h2 is in another swarm: its host is a manager of swarm \w+ now/.test(
        (await cluster.tryOn('h1', 'node', 'ls')).stderr,
      ),
    );
  });
});
