// Tier: rest
/** A swarm of one node, whose tasks, backups and manager share a small ext4. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { containerOf, runIn } from '../compose/containers.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { backUpPatiently } from './album.js';

const BACKUPS = '/var/lib/docker/swarm-backups';
const DATA_MIB = 60;
const STEP_MIB = 5;

test('a filling disk: default backups give their room to the app, and not before it needs it', async (t) => {
  const cluster = await clusterWith(t, [], async () => {
    const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 1, owned: true, disks: { size: '1G' } });
    await lab.startSwarmd('h1');
    await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
    const opened = await Cluster.open(t, lab.name);
    t.after(() => lab.down());
    return opened;
  });
  if (!cluster) return;
  const [{ lab }, chapter] = [cluster, chapters(t)];
  const readNumber = async (script: string): Promise<number> => Number(await lab.must('h1', ['sh', '-ec', script]));
  const readDisk = (column: string): Promise<number> => readNumber(`df -m --output=${column} /var/lib | tail -n 1`);
  const measureBackups = (): Promise<number> => readNumber(`du -sm ${BACKUPS} | cut -f 1`);
  const listCopies = (): Promise<string> =>
    lab.must('h1', ['sh', '-c', 'find /var/lib/docker/volumes -maxdepth 2 -name swarm-freeze']);
  const untilStatusSays = (text: RegExp): Promise<void> =>
    until(
      `status says ${text}`,
      async () => text.test((await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ')),
      { everyMs: 1_000 },
    );

  const app = { image: 'busybox', init: true, command: ['sleep', '1d'], volumes: ['data:/data'] };
  const file = folder(t)('compose.yaml', JSON.stringify({ services: { app }, volumes: { data: {} } }));
  await cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop');
  const container = await containerOf(lab, ['h1'], 'shop_app');
  await runIn(lab, container, `chmod 777 /data; head -c ${DATA_MIB}m /dev/urandom >/data/rows`);
  await backUpPatiently(cluster, 'stack', 'backup', 'shop');
  const size = await readDisk('size');
  /** Only root could use the blocks that ext4 reserves. */
  const append = (mib: number): Promise<string> =>
    lab.must('h1', [
      'docker',
      'exec',
      '--user',
      '1000',
      container.id,
      'sh',
      '-ec',
      `head -c ${mib}m /dev/zero >>/data/growing`,
    ]);
  /** Writes in steps, and lets the node react to each, so that the speed of the machine decides nothing. */
  const write = async (mib: number): Promise<void> => {
    for (let left = mib; left > 0; left -= STEP_MIB) {
      await append(Math.min(left, STEP_MIB));
      const hasReacted = async (): Promise<boolean> =>
        (await readDisk('avail')) > 0.04 * size || (await measureBackups()) <= 1;
      await until('the disk has room, or the backups have none to give', hasReacted);
    }
  };

  await chapter('at 93%, the private copy is gone, the backup stays, and status names its folder', async () => {
    await append(Math.floor((await readDisk('avail')) - 0.1 * size));
    await until('the private copy is gone', async () => (await listCopies()) === '');
    await append(Math.floor((await readDisk('avail')) - 0.07 * size));
    await untilStatusSays(new RegExp(`default backups in ${BACKUPS} \\(6\\d MiB\\)`));
    assert.ok((await measureBackups()) >= DATA_MIB);
  });

  await chapter('the app gets the room of the backup, and status says that it is gone', async () => {
    await write((await readDisk('avail')) + DATA_MIB / 2);
    await untilStatusSays(/its backups were removed, since the disk of h1 was almost full/);
    assert.doesNotMatch(await cluster.swarm('info'), /disk is full/);
    await runIn(lab, container, 'rm /data/growing');
    await backUpPatiently(cluster, 'stack', 'backup', 'shop');
    assert.ok((await measureBackups()) >= DATA_MIB);
  });

  await chapter('a private copy does not take the last inodes', async () => {
    const count = Math.floor(0.6 * (await readDisk('iavail')));
    await runIn(lab, container, `mkdir /data/tiny; cd /data/tiny; seq ${count} | xargs touch`);
    const { stdout, stderr } = await cluster.trySwarm('stack', 'backup', 'shop');
    assert.match(
      (stdout + stderr).replace(/\s+/g, ' '),
      /needs \d+ inodes, but default backups may take only \d+ inodes/,
    );
    assert.equal(await listCopies(), '');
  });
});
