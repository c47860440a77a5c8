// Tier: rest
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const ON_BOTH = ['--mode', 'global', '--stop-signal', 'SIGKILL', '--no-resolve-image'];

/** Creates a service that runs `script` on each node, and then stays. */
const create = (cluster: Cluster, name: string, script: string, ...flags: string[]): Promise<string> =>
  cluster.swarm(
    'service',
    'create',
    '--name',
    name,
    ...ON_BOTH,
    ...flags,
    'busybox',
    'sh',
    '-c',
    `${script}; sleep 1d`,
  );

/** Returns the nodes of the printed lines. */
const nodesIn = (output: string): string[] => [...output.matchAll(/@(h\d) +\| /g)].map(([, node = '']) => node).sort();

test('log search: what it cannot read ends with a message; roles apply, and a purge lasts', async (t) => {
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  await lab.startSwarmd('h1', ['--api', ':2376']);
  await cluster.form(2, 1);
  await cluster.waitLongForNodes();
  const chapter = chapters(t);
  const search = (...args: string[]) => cluster.trySwarm('logs', ...args);
  const isOnBoth = (word: string, service: string): Promise<void> =>
    until(`both nodes have "${word}"`, async () => {
      const { code, stdout } = await search('--grep', word, service);
      return code === 0 && nodesIn(stdout).join() === 'h1,h2';
    });
  await create(cluster, 'web', `echo hello; echo ${'ab'.repeat(100)}`);
  await isOnBoth('hello', 'web');

  await chapter('a pattern that backtracks is harmless, and one that is too slow ends with a message', async () => {
    await create(cluster, 'long', 'yes ab | head -c 1200000 | tr -d "\\n"; echo; echo done');
    await isOnBoth('done', 'long');
    assert.deepEqual(await search('--grep', '^(a|b|ab)*c$', 'web'), {
      code: 0,
      stdout: '',
      stderr: 'No lines found.\n',
    });
    const { code, stderr } = await search('--grep', '\\b[ab]*a[ab]{999}[ab]{999}[ab]{999}\\d', 'long');
    assert.equal(code, 1);
    assert.match(stderr, /the pattern took more than \d+ s/);
    await isOnBoth('h.llo', 'web');
  });

  await chapter('a log driver that cannot be read is reported', async () => {
    await create(cluster, 'mute', 'echo hello', '--log-driver', 'none');
    await until('both nodes report it', async () => {
      const { code, stderr } = await search('--since', '1h', 'mute');
      return code === 1 && ['h1', 'h2'].every((host) => new RegExp(`${host} .*mute.*driver`).test(stderr));
    });
  });

  await chapter('a node that hangs is named, and the lines of the other come', async () => {
    await lab.signal('h2', 'swarmd', 'SIGSTOP');
    const { code, stdout, stderr } = await search('--grep', 'hello', 'web');
    await lab.signal('h2', 'swarmd', 'SIGCONT');
    assert.deepEqual([code, nodesIn(stdout)], [1, ['h1']]);
    assert.match(stderr, /h2.*lines may be missing/);
    await isOnBoth('hello', 'web');
  });

  const dir = dirname(folder(t)('empty'));
  const holder = async (name: string, ...rights: string[]) => {
    const keys = (await cluster.swarm('access', 'add', name, ...rights, '--out', join(dir, name))).trim();
    const env = { SWARM_HOST: `tcp://${lab.address('h1')}:2376`, SWARM_CREDENTIALS: keys };
    return (...args: string[]) => lab.exec('h2', ['swarm', 'logs', ...args], { env });
  };

  await chapter('every role may search, and only an administrator may purge', async () => {
    await create(cluster, 'leak', 'echo leaked hunter2');
    await isOnBoth('hunter2', 'leak');
    const [vera, ci] = [await holder('vera', '--role', 'view'), await holder('ci', '--role', 'deploy', '--stack', 'a')];
    for (const logs of [vera, ci]) {
      assert.match((await logs('--purge', '--force', 'leak')).stderr, /admin/);
      assert.deepEqual(nodesIn((await logs('--grep', 'hunter2', 'leak')).stdout), ['h1', 'h2']);
    }
  });

  await chapter('a purge also reaches a node that was away, and leaves other services alone', async () => {
    const ada = await holder('ada', '--role', 'admin');
    await lab.kill('h2', 'swarmd', 'SIGTERM');
    const { code, stderr } = await ada('--purge', '--force', 'leak');
    assert.equal(code, 1);
    assert.match(stderr, /h2.*It purges its lines when it is back/);
    await lab.startSwarmd('h2');
    await isOnBoth('hello', 'web');
    const after = await search('--grep', 'hunter2', 'leak');
    assert.equal(after.stdout, '');
    assert.match(after.stderr, /the lines of leak before .* were purged/);
    assert.match(await cluster.swarm('timeline', 'leak'), /ada \(root@h2\) purged the log of leak/);
  });
});
