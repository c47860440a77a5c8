// Tier: rest
/** Failures in the pause of a backup, and in a restore. The stack keeps only its last set. */
import assert from 'node:assert/strict';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { clusterIdOf, Vault } from './vault.js';

const WRITERS = ['a', 'b'];
/** It ends only when the gate is open, which makes the pause as long as the test needs. */
const WRITER = `trap 'touch /gate/stopping; while [ -e /gate/closed ]; do usleep 200000; done; exit' TERM; sleep 1d & wait`;

test('backup sets: after a failure, the writers run again and the previous set stays', async (t) => {
  const cluster = await clusterWith(t, [], () => Cluster.up(t, 4, 4, 3));
  if (!cluster) return;
  const { lab } = cluster;
  const [vault, inGate, chapter] = [new Vault(t), folder(t), chapters(t)];
  const gate = dirname(inGate('empty'));
  await cluster.waitLongForNodes();
  await vault.addAsOnlyTarget(cluster);
  const repository = join(vault.address, await clusterIdOf(cluster), 'app_b');
  const writer = (name: string) => ({
    ...{ image: 'busybox', command: ['sh', '-c', WRITER], stop_grace_period: '5m' },
    volumes: [`${name}:/data`, `${gate}:/gate`],
    deploy: { placement: { constraints: ['node.role == worker'] } },
  });
  const stack = {
    'x-backup': { to: 'vault', schedule: '@never', keep: { last: 1 } },
    services: { a: writer('a'), b: writer('b') },
    volumes: { a: {}, b: {} },
  };
  await cluster.swarm(
    'stack',
    'deploy',
    '--resolve-image',
    'never',
    '-c',
    folder(t)('app.yml', JSON.stringify(stack)),
    'app',
  );

  let manager = 'h1';
  const swarm = (...args: string[]) => lab.exec(manager, ['swarm', ...args]);
  const sets = async () =>
    (await lab.swarm(manager, ['stack', 'backups', '--format', '{{.ID}}', 'app'])).trim().split('\n');
  const running = async () => (await cluster.containers('h4')).filter((one) => one.running).map(({ id }) => id);
  const areRunning = (former: string[] = []) =>
    until(
      'both writers run',
      async () => (await running()).filter((id) => !former.includes(id)).length === WRITERS.length,
    );
  const inWriters = async (script: string): Promise<string[]> => {
    await areRunning();
    return Promise.all((await running()).map((id) => lab.must('h4', ['docker', 'exec', id, 'sh', '-c', script])));
  };
  /** Returns the containers that were stopped. */
  async function inPause(begin: () => unknown, failure: () => unknown): Promise<string[]> {
    const former = await running();
    rmSync(inGate('stopping'));
    const closed = inGate('closed');
    await begin();
    await until('the pause has begun', () => readdirSync(gate).includes('stopping'));
    await failure();
    rmSync(closed);
    return former;
  }
  await inWriters('echo first > /data/text');
  await cluster.swarm('stack', 'backup', 'app');
  const first = await sets();

  await chapter('one volume fails in the pause', async () => {
    await inWriters('echo later > /data/text');
    let backup: ReturnType<typeof swarm> | undefined;
    const former = await inPause(
      () => void (backup = swarm('stack', 'backup', 'app')),
      () => renameSync(repository, `${repository}.away`),
    );
    const { code, stderr } = await backup!;
    assert.equal(code, 1);
    assert.match(stderr, /the backup of app has failed: volume app_b/);
    await areRunning(former);
    assert.deepEqual(await sets(), first);
    assert.match((await swarm('status')).stdout, /backup of stack app has failed/);
  });

  await chapter('a restore that lacks one volume changes none, and stops nothing', async () => {
    const containers = await running();
    assert.match((await swarm('stack', 'restore', '--yes', 'app')).stderr, /app_b.*No service or volume was changed/);
    assert.deepEqual(await running(), containers);
    assert.deepEqual(await inWriters('cat /data/text'), ['later\n', 'later\n']);
    renameSync(`${repository}.away`, repository);
  });

  await chapter("a volume's own backups do not expire its part of the set", async () => {
    await cluster.swarm('volume', 'backup', 'app_a');
    await cluster.swarm('stack', 'restore', '--yes', 'app');
    assert.deepEqual(await inWriters('cat /data/text'), ['first\n', 'first\n']);
  });

  await chapter('the leader dies in the pause, and the next one completes the set', async () => {
    await inWriters('echo third > /data/text');
    const leader = await cluster.leader('h1');
    manager = leader === 'h1' ? 'h2' : 'h1';
    const former = await inPause(
      () => swarm('stack', 'backup', '--detach', 'app'),
      async () => {
        await lab.powerOff(leader);
        await until('the sets can be listed', async () => (await swarm('stack', 'backups', 'app')).code === 0);
        assert.deepEqual(await sets(), first);
      },
    );
    await areRunning(former);
    await until('the new set has replaced the first', async () => !(await sets()).includes(first[0]!), {
      everyMs: 2000,
    });
    await until(
      "the lost leader's calls have ended",
      async () => !(await lab.must('h4', ['docker', 'ps'])).includes('restic'),
    );
    await inWriters('rm /data/text');
    await lab.swarm(manager, ['stack', 'restore', '--yes', 'app']);
    assert.deepEqual(await inWriters('cat /data/text'), ['third\n', 'third\n']);
  });
});
