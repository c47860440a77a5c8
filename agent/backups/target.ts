/**
 * Operations on a whole backup target. A target holds one restic repository for each volume, and an index: a further
 * repository with one snapshot for each of the others.
 */
import { Readable } from 'node:stream';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { INDEX_FOLDER, repositoryFolder, type RepositoryName } from '../../model/volume/repository.js';
import type { ResticContainer } from './container.js';
import { Restic, unlessMissing } from './restic.js';
import { repositoriesIn, tagOptions, type Snapshot } from './snapshots.js';
import { pastLocks } from './unlock.js';

const indexOf = (container: ResticContainer): Restic => new Restic(container, INDEX_FOLDER);

export async function checkTarget(
  container: ResticContainer,
  { create }: RequestOf<'target-check'>,
): Promise<ResultOf<'target-check'>> {
  const index = indexOf(container);
  // Listing with a lock writes and removes a file, which proves that the target is writable.
  const probe = () => pastLocks(index, { exclusive: false }, () => index.run(['snapshots', '--json']));
  const existing = await (create ? unlessMissing(probe()) : probe());
  if (!existing) await index.init();
  const { detail } = existing ?? (await probe());
  const said = detail === '' ? [] : [`restic says: ${detail}`];
  return { warnings: [...said, ...(await diskWarnings(container))] };
}

export async function listRepositories(container: ResticContainer): Promise<RepositoryName[]> {
  return repositoriesIn(await indexOf(container).snapshots());
}

/** Lists the snapshots with a lock, which proves that the repository can take a backup now. */
export const probeRepository = (restic: Restic): Promise<Snapshot[]> =>
  pastLocks(restic, { exclusive: false }, () => restic.snapshots({ lock: true }));

/**
 * Creates a repository unless it exists, adds it to the index, and returns its snapshots. The index must already exist.
 * So no repository is ever created in the mount point of a missing disk, or with a different password than the others.
 */
export async function createRepository(restic: Restic, name: RepositoryName): Promise<Snapshot[]> {
  const known = await listRepositories(restic.container);
  const snapshots = await unlessMissing(probeRepository(restic));
  if (!snapshots) await restic.init();
  if (!known.some((each) => repositoryFolder(each) === restic.folder)) await addToIndex(restic, name);
  return snapshots ?? [];
}

async function addToIndex(restic: Restic, { clusterId, volumeId }: RepositoryName): Promise<void> {
  const index = indexOf(restic.container);
  const tags = tagOptions({ cluster: clusterId, volume: volumeId });
  const args = ['backup', '--json', '--host', 'index', '--stdin', '--stdin-filename', 'folder', ...tags];
  const input = (): Readable => Readable.from([Buffer.from(`${restic.folder}\n`)]);
  await pastLocks(index, { exclusive: false }, () => index.run(args, { input }));
}

/**
 * Warns if a folder target is on the same disk as the node's volumes. restic's cache is a volume, so it shows which
 * disk that is.
 */
export async function diskWarnings(container: ResticContainer): Promise<string[]> {
  const { kind, text } = container.access.address;
  if (kind !== 'folder') return [];
  const { layout } = container;
  const [target, volumes] = (await container.shell(`stat -c %d ${layout.target} ${layout.cache}`)).split(' ');
  return target === volumes
    ? [`${text} is on the same disk as the node's volumes, so its backups are lost with them`]
    : [];
}
