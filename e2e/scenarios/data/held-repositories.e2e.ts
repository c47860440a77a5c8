// Tier: rest
/** A holder whose disk fills or loses power, with real restic in a real engine. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildHeldRepository, HOLDER_FOLDER as FOLDER, runInVolume, toFilesSource } from '../../backups/held.js';
import { BackupNode } from '../../backups/node.js';
import { toolsImage } from '../../backups/odd-files.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';

test('a node that holds repositories', async (t) => {
  const images = await available(t, Promise.all([resticImage(), toolsImage()]));
  if (!images) return;
  const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 1, owned: true, disks: {} });
  t.after(() => lab.down());
  for (const image of images) await loadImage(lab, image);
  const node = new BackupNode(lab, 'h1');
  await node.start();
  const files = toFilesSource('data');
  const write = (name: string, mib: number) => runInVolume(node, 'data', `head -c ${mib}m /dev/urandom >/v/${name}`);
  const digest = (volume: string): Promise<string> => runInVolume(node, volume, 'md5sum /v/*');

  await t.test('backups keep to the budget, and are pruned on a disk that other data has filled', async () => {
    await node.shell(`mkdir -p ${FOLDER}; mount -t tmpfs -o size=400m small ${FOLDER}`);
    const repository = buildHeldRepository('budget');
    const measureMib = async (): Promise<number> => Number(await node.shell(`du -sk ${FOLDER}/budget | cut -f1`)) >> 10;
    await write('kept', 1);
    await write('replaced', 3);
    const { backup: first } = await node.backUp(repository, files, { create: true });

    await write('replaced', 90);
    const message = /does not fit on h1: backups may take only 80 MiB of its disk/;
    await assert.rejects(node.store(repository, files), { code: 'HOLDER_FULL', message });
    assert.equal(await measureMib(), 1 + 3);

    await write('replaced', 10);
    const { backup: second } = await node.backUp(repository, files);
    await node.shell(`head -c 335m /dev/zero >${FOLDER}/.other`);
    assert.ok((await node.call('holder-measure', {})).budget.excessBytes > 0);
    await node.call('backup-prune', { repository, forget: [first.snapshot, 'f'.repeat(64)] });
    assert.equal(await measureMib(), 1 + 10);
    assert.deepEqual(await node.call('backup-check', { repository, whole: true }), { damage: '' });
    assert.equal(await digest(await node.restore(repository, second)), await digest('data'));
    await node.call('holder-remove', { id: 'budget' });
    await node.shell(`umount ${FOLDER}`);
  });

  await t.test('a power cut in the next backup costs no confirmed one, and leaves no lock', async () => {
    const repository = buildHeldRepository('power');
    const confirmed = await digest('data');
    await runInVolume(node, 'large', 'head -c 200m /dev/urandom >/v/file; sync');
    const { backup } = await node.backUp(repository, files, { create: true });
    const countPacks = async (): Promise<number> =>
      Number(await node.shell(`find ${FOLDER}/power/data -type f | wc -l`));
    const packs = await countPacks();
    const interrupted = assert.rejects(node.store(repository, toFilesSource('large')));
    await until('the next backup has stored a file', async () => (await countPacks()) > packs);
    await lab.powerOff('h1');
    await interrupted;

    await lab.boot('h1');
    await node.start({ nodeId: 'node2' }); // it could not tell that a lock of node1 is dead
    assert.deepEqual(await node.list(repository), [backup]);
    assert.deepEqual(await node.call('backup-check', { repository, whole: true }), { damage: '' });
    assert.equal(await digest(await node.restore(repository, backup)), confirmed);
    assert.ok(Number(await node.shell(`du -sm ${FOLDER} | cut -f1`)) <= 12, 'the interrupted upload is gone');
  });
});
