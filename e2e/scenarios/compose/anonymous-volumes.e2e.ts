// Tier: promises
// Software: current
// Promise: Tasks stay with their data
// Failure: a task that has its data in an anonymous volume crashes, is updated, backed up, moved and restored
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { folder as directory, layerOf, text } from '../../images/layer.js';
import { loadImage } from '../../images/load.js';
import { base } from '../../images/programs.js';
import { redisImage } from '../../images/redis.js';
import { sqliteImage } from '../../images/sqlite.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';
import { Vault } from '../sets/vault.js';
import { assertRedisKeepsSnapshot, BlogRig } from './code-in-volumes.js';
import { assertSqliteKeepsCommits } from './lone-sqlite-file.js';

const QUICK = { update_config: { monitor: '100ms' }, restart_policy: { delay: '100ms' } };

test('a slot keeps what its tasks write to anonymous volumes', async (t) => {
  const cluster = await clusterWith(t, [redisImage(), sqliteImage()], () =>
    Cluster.up(t, 2, 2, 1, {}, ['--task-history-limit', '1']),
  );
  if (!cluster) return;
  const { lab } = cluster;
  const [chapter, write] = [chapters(t), folder(t)];
  const defaults = ['data', 'defaults'].flatMap((path) => [directory(path), text(`${path}/readme`, 'from the image')]);
  const layers = [await layerOf([...(await base()), ...defaults])];
  await loadImage(lab, { name: 'notes', config: { Volumes: { '/data': {}, '/defaults': {} } }, layers });

  const deploy = async (
    release: number,
    { volumes = [] as string[], more = {}, flags = [] as string[] } = {},
  ): Promise<string> => {
    const app = {
      image: 'notes',
      command: ['sh', '-c', 'chown -R nobody /defaults; echo x >>/cache/page; exec sleep 1000000'],
      stop_signal: 'SIGKILL',
      environment: { RELEASE: release },
      volumes: ['/cache', ...volumes],
      'x-cache-volumes': ['/cache'],
      deploy: QUICK,
    };
    const file = write('compose.json', JSON.stringify({ services: { app }, volumes: { data: {} }, ...more }));
    const { code, stdout, stderr } = await cluster.trySwarm('stack', 'deploy', ...flags, '-c', file, 'notes');
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const getTask = (service = 'notes_app') => must(cluster.running(service)[0], `a task of ${service}`);
  const run = (script: string): Promise<string> => cluster.swarm('exec', 'notes_app', 'sh', '-c', script);
  /** The cache has one line, since each task gets an empty one. */
  const assertKeptAfter = async (action: () => Promise<unknown>): Promise<void> => {
    const { id } = getTask();
    await action();
    await cluster.until('the next task runs', () => cluster.running('notes_app').some((task) => task.id !== id));
    assert.equal(await run('cat /data/note /cache/page'), 'precious\nx\n');
  };
  const listKept = async () => (await cluster.volumes()).filter(({ anonymous }) => anonymous);
  let name = '';

  await chapter('a crash right after the first write', async () => {
    assert.doesNotMatch(await deploy(1), /anonymous/);
    const task = getTask();
    const script = 'docker exec $0 sh -c "echo precious >/data/note"; docker kill $0';
    const id = must(task.status.container_status, 'its container').container_id;
    await assertKeptAfter(() => lab.must(hostOf(cluster, task), ['sh', '-ec', script, id]));
    const kept = await listKept();
    assert.deepEqual(
      kept.map(({ anonymous }) => anonymous?.target),
      ['/data'],
    );
    name = must(kept[0], 'the record').name;
    assert.match(await cluster.swarm('volume', 'ls'), new RegExp(`${name} .*anonymous, /data\\) +notes_app`));
  });

  await chapter('a deploy, which asks only if a mount takes its place', async () => {
    await assertKeptAfter(() => deploy(2));
    await assert.rejects(deploy(2, { volumes: ['data:/data'] }), /--accept anonymous-data/);
  });

  await chapter('a backup of the stack, a move, and a restore', async () => {
    await new Vault(t).addTo(cluster);
    const more = { 'x-backup': { to: 'vault', schedule: '0 3 29 2 *' } };
    await deploy(2, { more });
    await assertKeptAfter(() => cluster.swarm('stack', 'backup', 'notes'));
    const other = hostOf(cluster, getTask()) === 'h1' ? 'h2' : 'h1';
    await assertKeptAfter(() => cluster.swarm('volume', 'move', name, other));
    assert.equal(hostOf(cluster, getTask()), other);
    await run('echo spoiled >/data/note');
    await assertKeptAfter(() => cluster.swarm('stack', 'restore', '--yes', '--target', 'vault', 'notes'));
  });

  await chapter('Redis is a cache, unless it has an append-only file', async () => {
    const services = { votes: { image: 'redis:7', deploy: QUICK }, jobs: { image: 'redis:7', deploy: QUICK } };
    await cluster.swarm('stack', 'deploy', '-c', write('queues.json', JSON.stringify({ services })), 'queues');
    const call = (service: string, ...command: string[]) =>
      until(`${service} answers`, async () =>
        (await cluster.trySwarm('exec', service, 'redis-cli', ...command)).stdout.includes('OK'),
      );
    await call('queues_votes', 'save');
    await call('queues_jobs', 'config', 'set', 'appendonly', 'yes');
    await cluster.swarm('service', 'stop', 'queues_votes');
    const listOwners = async () => (await listKept()).map(({ anonymous }) => anonymous?.service).sort();
    await until('the running one keeps its volume', async () => (await listOwners()).includes('queues_jobs'));
    assert.deepEqual(await listOwners(), ['notes_app', 'queues_jobs']);
  });

  await chapter('inspect names a kept volume, and the removal of its stack with --volumes deletes it', async () => {
    const jobs = must(
      (await listKept()).find(({ anonymous }) => anonymous?.service === 'queues_jobs'),
      'its record',
    );
    assert.match(await cluster.swarm('service', 'inspect', '--pretty', 'queues_jobs'), new RegExp(jobs.name));
    const host = hostOf(cluster, getTask('queues_jobs'));
    await cluster.swarm('stack', 'rm', '--volumes', 'queues');
    assert.doesNotMatch(await lab.must(host, ['docker', 'volume', 'ls']), new RegExp(jobs.name));
    // If it has had a default backup by now, its record stays for that.
    assert.deepEqual(
      (await listKept()).filter(({ has_data }) => has_data).map((volume) => volume.name),
      [name],
    );
  });

  await chapter('a SQLite file that is mounted without its log keeps its commits', () =>
    assertSqliteKeepsCommits(cluster),
  );

  const blog = new BlogRig(cluster, write);
  await chapter('a cache outlasts a restart, and hides the code of no new image', () => blog.assertNewCodeServes());
  await chapter('uploads make a new image ask, and a drain leaves and names them', () =>
    blog.assertDrainLeavesUploads(),
  );
  await chapter('a database beside code makes a new image ask, and is back after a rollback', () =>
    blog.assertDatabaseBesideCodeAsks(),
  );
  await chapter("releases by Docker's client leave only the last few volumes", () => blog.assertLeftUploadsExpire());
  await chapter('Redis keeps its snapshot through an update', () => assertRedisKeepsSnapshot(cluster));
});
