// Tier: rest
/** Failures in a round of the method `freeze`. sets/total-loss.e2e.ts has a stalled daemon. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { sqliteImage } from '../../images/sqlite.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { Album, ALBUM_VOLUME } from './album.js';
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
  await new Vault(t).addTo(cluster, [ALBUM_VOLUME, '_stack.album']);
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
