/** The calls about a whole target, and its index. */
import { Readable } from 'node:stream';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { INDEX_FOLDER, repositoryFolder, type RepositoryName } from '../../model/volume/repository.js';
import type { ResticContainer } from './container.js';
import { Restic } from './restic.js';
import { repositoriesIn, tagOptions } from './snapshots.js';
import { pastLocks } from './unlock.js';

const indexOf = (container: ResticContainer): Restic => new Restic(container, INDEX_FOLDER);

export async function checkTarget(
  container: ResticContainer,
  { create }: RequestOf<'target-check'>,
): Promise<ResultOf<'target-check'>> {
  const index = indexOf(container);
  if (create) await index.createIfMissing();
  // Its lock is a file that it writes and removes, as backups must.
  const { detail } = await pastLocks(index, { exclusive: false }, () => index.run(['snapshots', '--json']));
  const said = detail === '' ? [] : [`restic says: ${detail}`];
  return { warnings: [...said, ...(await diskWarnings(container))] };
}

export async function listRepositories(container: ResticContainer): Promise<RepositoryName[]> {
  return repositoriesIn(await indexOf(container).snapshots());
}

/**
 * Creates a repository unless it exists, and notes it in the index. The index must exist. So no repository is created
 * in the mount point of a disk that is missing, or with another password than the others.
 */
export async function createRepository(restic: Restic, { clusterId, volumeId }: RepositoryName): Promise<void> {
  const known = await listRepositories(restic.container);
  await restic.createIfMissing();
  if (known.some((name) => repositoryFolder(name) === restic.folder)) return;
  const index = indexOf(restic.container);
  const tags = tagOptions({ cluster: clusterId, volume: volumeId });
  const args = ['backup', '--json', '--host', 'index', '--stdin', '--stdin-filename', 'folder', ...tags];
  const input = (): Readable => Readable.from([Buffer.from(`${restic.folder}\n`)]);
  await pastLocks(index, { exclusive: false }, () => index.run(args, { input }));
}

/** The cache is a volume, so it shows on which disk the volumes are. */
export async function diskWarnings(container: ResticContainer): Promise<string[]> {
  const { kind, text } = container.access.address;
  if (kind !== 'folder') return [];
  const { layout } = container;
  const [target, volumes] = (await container.shell(`stat -c %d ${layout.target} ${layout.cache}`)).split(' ');
  return target === volumes
    ? [`${text} is on the same disk as the node's volumes, so its backups are lost with them`]
    : [];
}
