// Tier: rest
/**
 * Failures in a round of the method `freeze`, and harmless events that must cause none. sets/total-loss.e2e.ts has a
 * stalled daemon.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { redisImage } from '../../images/redis.js';
import { sqliteImage } from '../../images/sqlite.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { containerOf, runIn } from '../compose/containers.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { assertShownIn } from '../printed.js';
import { Album, ALBUM_VOLUME, backUpPatiently } from './album.js';
import { Vault } from './vault.js';

test('freeze: after a failure, the app goes on, and the last good backup restores', async (t) => {
  const cluster = await clusterWith(t, [sqliteImage()], async () => {
    const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 1, owned: true, disks: {} });
    await lab.startSwarmd('h1');
    await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
    const opened = await Cluster.open(t, lab.name);
    t.after(() => lab.down());
    return opened;
  });
  if (!cluster) return;
  const { lab } = cluster;
  const [album, chapter] = [new Album(t, cluster, 'h1'), chapters(t)];
  await new Vault(t).addAsOnlyTarget(cluster);
  await album.deploy({ method: 'freeze', max_freeze: '10s' });
  await album.startUploads();
  await album.backUp();
  const container = await album.findContainer();
  const listCopies = (): Promise<string> =>
    lab.must('h1', ['find', '/var/lib/docker/volumes', '-name', 'swarm-freeze']);
  /** The leader resumes the interrupted backup. */
  const assertRecovered = async (): Promise<void> => {
    await until(
      'the backup has ended',
      async () => (await cluster.trySwarm('volume', 'backup', '--dry-run', ALBUM_VOLUME)).code === 0,
    );
    await album.assertRestores();
    await album.backUp();
    await album.assertRestores();
    await album.uploader.assertGoesOn();
  };

  await chapter('swarmd is killed in the freeze', async () => {
    await album.stallInFreeze('kill -KILL $swarmd');
    await album.uploader.assertGoesOn();
    await lab.startSwarmd('h1');
    await assertRecovered();
    assert.equal(await album.findContainer(), container);
  });

  await chapter('its timer is killed too, so the next swarmd thaws the app', async () => {
    await album.stallInFreeze('kill -KILL $(pgrep -P $swarmd) $swarmd; sleep 1; is_frozen');
    await lab.startSwarmd('h1');
    await album.uploader.assertGoesOn();
    await assertRecovered();
    assert.equal(await album.findContainer(), container);
  });

  await chapter('the disk fills: the backup is refused, and the private copy gives its space back', async () => {
    const fill = 'fallocate -l $(($(df -m --output=avail /var/lib | tail -n 1) - 200))M /var/lib/filler';
    await lab.must('h1', ['sh', '-c', fill]);
    const { stderr } = await cluster.trySwarm('volume', 'backup', ALBUM_VOLUME);
    assert.match(stderr, /the private copy of \S+ needs .* Make room, or give the volume the method "stop"/);
    assert.equal(await listCopies(), '');
    await album.uploader.assertGoesOn();
    await lab.must('h1', ['rm', '/var/lib/filler']);
    await assertRecovered();
  });

  await chapter('the host loses power in the freeze', async () => {
    await album.stallInFreeze('kill -STOP $(pgrep -P $swarmd)');
    album.uploader.stop();
    await lab.powerOff('h1');
    await lab.boot('h1');
    await lab.startSwarmd('h1');
    await album.startUploads();
    await assertRecovered();
  });

  await chapter('the private copy goes with the method', async () => {
    assert.notEqual(await listCopies(), '');
    await album.deploy({ method: 'stop' });
    await until('the copy is removed', async () => (await listCopies()) === '');
  });
});

const HOSTS = ['h1', 'h2'];
/** Redis rewrites its log only when the test says so. */
const SHOP = `services:
  queue:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always --auto-aof-rewrite-percentage 0
    volumes: [queue:/data]
    deploy: { placement: { constraints: [node.hostname == h1] } }
  cache:
    image: busybox
    init: true
    command: sleep 1d
    volumes: [cache:/data]
    deploy: { placement: { constraints: [node.labels.cache == true] } }
  uploads:
    image: busybox
    init: true
    command: sleep 1d
    volumes: [uploads:/data]
    deploy: { placement: { constraints: [node.hostname == h2] } }
volumes: { queue: {}, uploads: {}, cache: { x-on-loss: empty } }
x-backup: { to: vault, schedule: '@never', method: freeze, max_freeze: 10s, keep: { last: 1 } }
`;

test('freeze: the sets go on when a log is rewritten, a cache moves, or a host is lost', async (t) => {
  const cluster = await clusterWith(t, [redisImage()], () => Cluster.up(t, 2));
  if (!cluster) return;
  const [{ lab }, chapter] = [cluster, chapters(t)];
  await new Vault(t).addAsOnlyTarget(cluster);
  await cluster.swarm('node', 'update', '--label-add', 'cache=true', 'h2');
  await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', folder(t)('shop.yml', SHOP), 'shop');
  const inService = async (name: string, script: string, hosts = HOSTS): Promise<string> =>
    (await runIn(lab, await containerOf(lab, hosts, `shop_${name}`), script)).trim();
  const redis = (command: string): Promise<string> => inService('queue', `redis-cli ${command}`, ['h1']);
  const backUp = (...command: string[]) => backUpPatiently(cluster, ...command);
  const listSets = () => cluster.swarm('stack', 'backups', '--format', '{{.State}} {{.Missing}}', 'shop');
  const measureQueue = async (): Promise<number> => parseInt(await inService('queue', 'du -sk /data'));
  /** Overwrites 100 keys, which makes the log a hundred times as large as the data. */
  const overwriteKeys = (value: string) =>
    redis(`eval "for i = 1, 10000 do redis.call('set', 'key' .. i % 100, ARGV[1] .. redis.sha1hex(i)) end" 0 ${value}`);
  async function rewriteLog(): Promise<void> {
    await redis('bgrewriteaof');
    await until('the log is rewritten', async () => {
      const isDone = (await redis('info persistence')).includes('aof_rewrite_in_progress:0');
      return isDone && (await measureQueue()) < 100;
    });
  }

  await chapter('through three rewrites of its append-only file, each backup of Redis counts', async () => {
    for (const round of ['first', 'second', 'third']) {
      await overwriteKeys(round);
      assert.ok((await measureQueue()) > 500);
      await backUp('volume', 'backup', 'shop_queue');
      await rewriteLog();
      await redis(`set ${round} rewritten`);
      await backUp('volume', 'backup', 'shop_queue');
    }
    await redis('flushall');
    await rewriteLog();
    const emptied = await cluster.trySwarm('volume', 'backup', 'shop_queue');
    const [, good = ''] = /is suspect.*restore --snapshot (\w+)/s.exec(emptied.stderr) ?? assert.fail(emptied.stderr);
    const output = await cluster.swarm('volume', 'restore', '--yes', '--snapshot', good, 'shop_queue');
    assert.match(output, /The data in shop_uploads is not of that moment/);
    await until('Redis has its keys', async () => (await redis('dbsize || true')) === '103');
    assert.equal(await redis('get third'), 'rewritten');
  });

  await chapter('a cache that has moved, and is empty now, ends no set', async () => {
    await inService('cache', 'head -c 1000000 /dev/urandom >/data/pages');
    await inService('uploads', 'echo photo >/data/photo');
    await backUp('stack', 'backup', 'shop');
    await cluster.swarm('node', 'update', '--label-add', 'cache=true', 'h1');
    await lab.powerOff('h2');
    assert.equal(await inService('cache', 'ls /data; echo page >/data/page', ['h1']), '');
    await backUp('volume', 'backup', 'shop_cache');
  });

  await chapter('while a host is lost, the sets have the other volumes, and keep the last complete set', async () => {
    await redis('set during loss');
    const backUpPartly = () => cluster.trySwarm('stack', 'backup', 'shop');
    for (const { code, stderr } of [await backUpPartly(), await backUpPartly()]) {
      assert.equal(code, 1, stderr);
      assertShownIn('restores.md', '## When a backup lacks a volume', stderr);
    }
    assert.deepEqual((await listSets()).trim().split(/\s*\n/), ['good', 'partial shop_uploads']);
    assert.match((await cluster.trySwarm('status')).stdout, /stack shop is partial.*\n +it lacks shop_uploads/);
  });

  await chapter(
    'a partial set is restored only with consent, and with the earlier backup of what it lacks',
    async () => {
      await lab.boot('h2');
      await lab.startSwarmd('h2');
      await cluster.until('h2 is back', () => cluster.node('h2').status.state === 'ready');
      await inService('uploads', 'rm /data/photo');
      await redis('del during');
      const refused = await cluster.trySwarm('stack', 'restore', '--yes', 'shop');
      assertShownIn('restores.md', '### Restore from a partial set', refused.stderr);
      await cluster.swarm('stack', 'restore', '--yes', '--allow-partial', 'shop');
      assert.deepEqual([await redis('get during'), await inService('uploads', 'cat /data/photo')], ['loss', 'photo']);
    },
  );

  await chapter('with the old copy of the cache back, the next set is complete', async () => {
    assert.match(await cluster.swarm('volume', 'ls', '--node', 'h2'), /shop_cache .*split/);
    await backUp('stack', 'backup', 'shop');
    assert.match(await listSets(), /good\s*$/);
  });
});
