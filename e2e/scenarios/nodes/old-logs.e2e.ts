// Tier: rest
/** A container of an earlier release has a log without a limit, and fills the disk of the only manager. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { advisedIn, MIB, SmallDisk } from '../small-disk.js';

const WITHOUT_LIMITS = '4d6771e6';

test('old logs: an upgrade restarts no task, and status leads to a log with a limit', async (t) => {
  const old = await available(t, releaseOf(WITHOUT_LIMITS));
  if (old === undefined) return;
  const cluster = await Cluster.up(t, 1, 0);
  const chapter = chapters(t);
  const { lab } = cluster;
  const disk = await SmallDisk.on(lab, 'h1', 400);
  lab.install('h1', old);
  await cluster.form(1, 1);
  const flags = ['--name', 'web', '--no-resolve-image', '--stop-grace-period', '0s'];
  await cluster.swarm('service', 'create', ...flags, 'busybox', 'sleep', '1d');
  const running = async (): Promise<string> =>
    (await cluster.containers('h1', 'web')).find((container) => container.running)?.id ?? '';
  const first = await running();
  const print = (bytes: number): Promise<string> =>
    lab.must('h1', ['docker', 'exec', first, 'sh', '-c', `yes $(seq -s x 1000) | head -c ${bytes} >/proc/1/fd/1`]);
  const swarm = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await lab.exec('h1', ['swarm', ...args]);
    return `${stdout}${stderr}`.replace(/\s+/g, ' ');
  };

  await chapter('the new version names the log while the disk has room', async () => {
    await print(60 * MIB);
    await lab.kill('h1', 'swarmd', 'SIGTERM');
    lab.install('h1');
    await lab.startSwarmd('h1');
    const named = /grows without end.* the log of task web\.1 \(6\d MiB, without a limit\)/;
    await until('status names it', async () => named.test(await swarm('status')), { everyMs: 1_000 });
    assert.equal(await running(), first);
  });

  await chapter('the manager stops, and its host still tells why and frees the disk', async () => {
    await print(400 * MIB);
    await disk.untilFull();
    const named = /the disk is full: free up .* the log of task web\.1 \(3\d\d MiB, without a limit\)/;
    await until(
      'status names it',
      async () => {
        await swarm('service', 'update', '--detach', '--label-add', `at=${Date.now()}`, 'web');
        return named.test(await swarm('status'));
      },
      { everyMs: 1_000 },
    );
    const status = await swarm('status');
    t.diagnostic(status);
    assert.match(await swarm(...advisedIn(status), '--force'), /reclaimed space: 3\d\d.*the log of web has no limit/);
    assert.ok((await disk.free()) > 300 * MIB);
    await until('the manager is back', async () => (await lab.exec('h1', ['swarm', 'node', 'ls'])).code === 0);
    assert.equal(await running(), first);

    await lab.must('h1', ['swarm', ...advisedIn(status, 1)]);
    const format = ['--format', '{{index .HostConfig.LogConfig.Config "max-size"}}'];
    assert.equal(await lab.must('h1', ['docker', 'inspect', ...format, await running()]), '20m\n');
  });
});
