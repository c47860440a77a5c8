// Tier: rest
/** A holder whose disk fills or loses power, and the cheap keys, with real restic in a real engine. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildHeldRepository, HOLDER_FOLDER as FOLDER, runInVolume, toFilesSource } from '../../backups/held.js';
import { BackupNode, KEEP_ALL } from '../../backups/node.js';
import { toolsImage } from '../../backups/odd-files.js';
import { BACKUP_PASSWORD, FolderStore } from '../../backups/store.js';
import { loadImage } from '../../images/load.js';
import { resticImage, resticProgram } from '../../images/restic.js';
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
    const message = /does not fit on h1: backups may take only 72 MiB of its disk/;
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

  await t.test('plain restic reads what a cheap key has stored, and damage is still found', async () => {
    const store = await FolderStore.start(lab, 'h1');
    await node.call('target-check', { target: store.target(), create: true });
    const inFolder = { target: store.target(), clusterId: 'c1', volumeId: 'plain' };
    const program = await resticProgram();
    await runInVolume(node, 'small', 'head -c 300k /dev/urandom >/v/file');
    for (const [repository, path, password, cost] of [
      [buildHeldRepository('plain'), `${FOLDER}/plain`, 'password of plain', /"N":2,/],
      [inFolder, `${store.folder}/c1/plain`, BACKUP_PASSWORD, /"N":\d{5},/],
    ] as const) {
      await node.backUp(repository, toFilesSource('small'), { create: true });
      const { backup } = await node.backUp(repository, toFilesSource('small'), {}, { ...KEEP_ALL, last: 1 });
      const inRepository = (script: string) =>
        node.shell(
          `cd "$1"; export RESTIC_PASSWORD=$2; restic="$3 --no-cache -q -r ."; ${script}`,
          path,
          password,
          program,
        );
      assert.equal(await inRepository('$restic check --read-data; ls snapshots'), backup.snapshot);
      const keys = await inRepository('tail keys/*');
      assert.match(keys, /^{[^\n]*}$/);
      assert.match(keys, cost);

      const checkBriefly = () => node.call('backup-check', { repository, isBrief: true });
      assert.deepEqual(await checkBriefly(), { damage: '' });
      for (const part of ['index', 'data']) {
        await inRepository(`mv ${part} ../lost; mkdir ${part}`);
        assert.notEqual((await checkBriefly()).damage, '', `a brief check misses the loss of ${part}`);
        await inRepository(`rmdir ${part}; mv ../lost ${part}`);
      }
      assert.deepEqual(await checkBriefly(), { damage: '' });

      await inRepository('echo damage | dd of="$(ls -S data/*/* | head -n 1)" bs=1 seek=1000 conv=notrunc');
      assert.match((await node.call('backup-check', { repository })).damage, /pack \w+ contains/);
      await assert.rejects(node.restore(repository, backup), /restic restore failed .*verification failed/);
      await inRepository('$restic key passwd --new-password-file <(echo another)');
      await assert.rejects(node.store(repository, toFilesSource('small')), { code: 'REPOSITORY_PASSWORD' });
    }
    await node.call('holder-remove', { id: 'plain' });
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
