/** Repositories of the built-in target, which a `BackupNode` holds for itself. */
import assert from 'node:assert/strict';
import type { BackupSource, ResticRepository } from '../../model/volume/calls/backup.js';
import { makeBackupTarget } from '../../proto/objects.js';
import type { BackupNode } from './node.js';
import { DESCRIBE_FILES, TOOLS_IMAGE } from './odd-files.js';

export const HOLDER_FOLDER = '/var/lib/docker/swarm-backups';

export const buildHeldRepository = (id: string): ResticRepository => ({
  target: makeBackupTarget({ spec: { credentials: { password: `password of ${id}` } } }).spec,
  clusterId: 'c1',
  volumeId: id,
  held: { id, nodeId: 'node1' },
});
export const toFilesSource = (volume: string): BackupSource => ({ kind: 'files', volume, atRest: false });
export const runInVolume = (node: BackupNode, volume: string, script: string): Promise<string> =>
  node.docker('run', '--rm', '--network', 'none', '--volume', `${volume}:/v`, TOOLS_IMAGE, 'sh', '-ec', script);

/** Stores the volume in a new repository, and restores it. Listing it again must start no container. */
export async function checkHeldRoundTrip(node: BackupNode, volume: string, id: string): Promise<void> {
  const repository = buildHeldRepository(id);
  const { backup, warnings } = await node.backUp(repository, toFilesSource(volume), { create: true });
  assert.deepEqual(warnings, []);
  const describe = (name: string): Promise<string> => runInVolume(node, name, DESCRIBE_FILES);
  const expected = await describe(volume); // a restore discards the volume of the one before
  assert.equal(await describe(await node.restore(repository, backup)), expected);
  const withoutImage = { ...repository, target: { ...repository.target, image: 'Invalid Name' } };
  assert.deepEqual(await node.list(withoutImage), [backup]);
  await node.call('holder-remove', { id });
  await assert.rejects(node.list(repository), { code: 'REPOSITORY_MISSING' });
}
