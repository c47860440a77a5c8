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
  await cluster.on('h1', 'manager', 'backup', BACKUP);

  await chapter('small files that are empty or gone are put back', async () => {
    assert.match(await damaged('rm node.json && : > manager-keys.json && rm -r certificates'), /^Swarm: active/);
    await assertUntouched();
  });

  await chapter('a damaged log: the backup takes its place', async () => {
    const info = await damaged('rm raft/log/CURRENT');
    assert.match(info, /Error: the raft log in \S+ is damaged: .* run "swarm manager restore FILE" here/);
    const restored = await cluster.tryOn('h1', 'manager', 'restore', '--advertise-addr', cluster.address('h1'), BACKUP);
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

  await chapter(
    'the containers of a forgotten swarm are named, and the command that status gives removes them',
    async () => {
      const createDatabase = async (): Promise<void> => {
        await cluster.on('h2', 'network', 'create', '-d', 'overlay', 'back');
        const options = ['--detach', '--name', 'db', '--network', 'back', '--stop-grace-period', '1s'];
        const program = ['busybox', 'sh', '-c', 'echo start >> /data/log; sleep 100000'];
        await cluster.on('h2', 'service', 'create', ...options, '--mount', 'src=data,dst=/data', ...program);
      };
      const readLog = async (): Promise<string> => (await cluster.tryOn('h2', 'exec', 'db', 'cat', '/data/log')).stdout;
      await createDatabase();
      await until('the database runs', async () => (await readLog()) === 'start\n');
      await lab.kill('h2', 'swarmd');
      await lab.must('h2', ['sh', '-c', `rm -r ${STATE}/*`]);
      await lab.startSwarmd('h2');
      const { stderr } = await cluster.tryOn('h2', 'init', '--advertise-addr', cluster.address('h2'));
      assert.match(
        stderr,
        /a former swarm has left 2 containers \(2 running: db\.1\.\w+, web\.\S+\) and the network back\./,
      );
      const command = /run "(docker [^"]+)"/.exec(stderr)?.[1] ?? assert.fail(stderr);
      await createDatabase();
      await until('the error of the task names the command', async () =>
        (await cluster.on('h2', 'service', 'ps', '--no-trunc', 'db')).includes(command),
      );
      const { stdout: status } = await cluster.tryOn('h2', 'status');
      assert.ok(
        status.includes('containers of a former swarm still run on node h2') && status.includes(command),
        status,
      );
      await lab.must('h2', ['sh', '-c', command]);
      await until('the database runs again, on its data', async () => (await readLog()) === 'start\nstart\n');
      await until(
        'status no longer names them',
        async () => !(await cluster.tryOn('h2', 'status')).stdout.includes('former swarm'),
      );
    },
  );

  await chapter('a host that has joined again does not answer for its old node', async () => {
    const oldId = (await cluster.on('h1', 'node', 'inspect', '--format', '{{.ID}}', 'h2')).trim();
    const token = (await cluster.on('h1', 'join-token', '-q', 'worker')).trim();
    assert.match((await cluster.tryOn('h1', 'status')).stdout, /Its host answers/);
    await cluster.on('h2', 'leave', '--force');
    await cluster.on('h2', 'join', '--token', token, `${cluster.address('h1')}:2377`);
    await until('status says to remove the old node', async () => {
      const { stdout } = await cluster.tryOn('h1', 'status');
      return !stdout.includes('Its host answers') && stdout.includes(`"swarm node rm ${oldId}"`);
    });
  });
});
