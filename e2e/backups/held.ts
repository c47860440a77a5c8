/** Chapters of restic.e2e.ts about the built-in target. The node holds its own repositories. */
import assert from 'node:assert/strict';
import type { BackupSource, ResticRepository } from '../../model/volume/calls/backup.js';
import { makeBackupTarget } from '../../proto/objects.js';
import { KEEP_ALL, type BackupNode } from './node.js';
import { DESCRIBE_FILES, TOOLS_IMAGE } from './odd-files.js';

const FOLDER = '/var/lib/docker/swarm-backups';

const buildRepository = (id: string): ResticRepository => ({
  target: makeBackupTarget({ spec: { credentials: { password: `password of ${id}` } } }).spec,
  clusterId: 'c1',
  volumeId: id,
  held: { id, nodeId: 'node1' },
});
const files = (volume: string): BackupSource => ({ kind: 'files', volume, atRest: false });
const runInVolume = (node: BackupNode, volume: string, script: string): Promise<string> =>
  node.docker('run', '--rm', '--network', 'none', '--volume', `${volume}:/v`, TOOLS_IMAGE, 'sh', '-ec', script);

/** Stores the volume in a new repository, and restores it. Listing it again must start no container. */
export async function checkHeldRoundTrip(node: BackupNode, volume: string, id: string): Promise<void> {
  const repository = buildRepository(id);
  const { backup, warnings } = await node.backUp(repository, files(volume), { create: true });
  assert.deepEqual(warnings, []);
  const describe = (name: string): Promise<string> => runInVolume(node, name, DESCRIBE_FILES);
  assert.equal(await describe(await node.restore(repository, backup)), await describe(volume));
  const withoutImage = { ...repository, target: { ...repository.target, image: 'Invalid Name' } };
  assert.deepEqual(await node.list(withoutImage), [backup]);
  await node.call('holder-remove', { id });
  await assert.rejects(node.list(repository), { code: 'REPOSITORY_MISSING' });
}

/** The holder has a disk of 400 MiB, so its backups may take 72 MiB. */
export async function checkHeldBudget(node: BackupNode): Promise<void> {
  await node.shell(`mkdir -p ${FOLDER}; mount -t tmpfs -o size=400m small ${FOLDER}`);
  const repository = buildRepository('budget');
  const write = (name: string, mib: number) => runInVolume(node, 'budget', `head -c ${mib}m /dev/urandom >/v/${name}`);
  const measureMib = async (): Promise<number> => Number(await node.shell(`du -sk ${FOLDER}/budget | cut -f1`)) >> 10;
  await write('kept', 1);
  await write('replaced', 3);
  const { backup: first } = await node.backUp(repository, files('budget'), { create: true });

  await write('replaced', 90);
  const refusal = {
    code: 'HOLDER_FULL',
    message: /does not fit on h1: backups may take only 80(\.0+)? MiB of its disk/,
  };
  await assert.rejects(node.store(repository, files('budget')), refusal);
  assert.equal(await measureMib(), 4);

  await write('replaced', 10);
  const { backup: second } = await node.backUp(repository, files('budget'), {}, KEEP_ALL);
  await node.shell(`head -c 335m /dev/zero >${FOLDER}/.other`);
  assert.ok((await node.call('holder-measure', {})).budget.excessBytes > 0);
  await node.call('backup-prune', { repository, forget: [first.snapshot, 'f'.repeat(64)] });
  assert.equal(await measureMib(), 1 + 10, 'what the second backup does not share is freed');
  assert.deepEqual(await node.call('backup-check', { repository, whole: true }), { damage: '' });
  const restored = await node.restore(repository, second);
  assert.equal(await runInVolume(node, restored, 'md5sum /v/*'), await runInVolume(node, 'budget', 'md5sum /v/*'));
  await node.call('holder-remove', { id: 'budget' });
  await node.shell(`umount ${FOLDER}`);
}
