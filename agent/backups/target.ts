/**
 * Operations on a whole backup target. A target holds one restic repository for each volume. It also holds the index: a
 * further repository that lists the volumes' repositories, with one snapshot for each.
 */
import { Readable } from 'node:stream';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { INDEX_FOLDER, formatRepositoryFolder, type RepositoryName } from '../../model/volume/repository.js';
import type { BackupStatus } from '../../proto/types.js';
import { writeEmptyRepository } from './held/create.js';
import type { HolderClient } from './held/link.js';
import type { ResticContainer } from './restic-container.js';
import { Restic, ignoreMissingRepository } from './restic.js';
import { toRepositoryNames, toTagOptions, type ResticSnapshot } from './snapshots.js';
import { withLockRecovery } from './unlock.js';

const openIndex = (container: ResticContainer): Restic => new Restic(container, INDEX_FOLDER);

export async function checkTarget(
  container: ResticContainer,
  { create }: NodeCallRequest<'target-check'>,
): Promise<NodeCallResult<'target-check'>> {
  const index = openIndex(container);
  // Listing with a lock writes and removes a file, which proves that the target is writable.
  const probe = () => withLockRecovery(index, { exclusive: false }, () => index.run(['snapshots', '--json']));
  const existing = await (create ? ignoreMissingRepository(probe()) : probe());
  if (!existing) await index.init();
  const { detail } = existing ?? (await probe());
  const resticWarnings = detail === '' ? [] : [`restic says: ${detail}`];
  const diskWarnings =
    (await findTargetDisk(container)) === 'same_disk'
      ? [
          `${container.access.address.text} is on the same disk as the node's volumes, so its backups are lost with them`,
        ]
      : [];
  return { warnings: [...resticWarnings, ...diskWarnings] };
}

export async function listRepositories(container: ResticContainer): Promise<RepositoryName[]> {
  return toRepositoryNames(await openIndex(container).listSnapshots());
}

/** Lists the snapshots with a lock, which proves that the repository can take a backup now. */
export const probeRepository = (restic: Restic): Promise<ResticSnapshot[]> =>
  withLockRecovery(restic, { exclusive: false }, () => restic.listSnapshots({ lock: true }));

/**
 * Creates a repository unless it exists, adds it to the index, and returns its snapshots. Reads the index first, and
 * fails if that is not possible. So no repository is ever created in the mount point of a missing disk, or with a
 * different password than the others.
 */
export async function createRepository(restic: Restic, name: RepositoryName): Promise<ResticSnapshot[]> {
  const { holder } = restic.container;
  if (holder) return createHeldRepository(restic, holder);
  const indexed = await listRepositories(restic.container);
  const snapshots = await ignoreMissingRepository(probeRepository(restic));
  if (!snapshots) await restic.init();
  if (!indexed.some((entry) => formatRepositoryFolder(entry) === restic.folder)) await addToIndex(restic, name);
  return snapshots ?? [];
}

/** The managers' records replace the index. */
async function createHeldRepository(restic: Restic, holder: HolderClient): Promise<ResticSnapshot[]> {
  if (await holder.hasRepository()) return probeRepository(restic);
  await writeEmptyRepository(holder, restic.container.target.credentials?.password ?? '');
  return [];
}

async function addToIndex(restic: Restic, { clusterId, volumeId }: RepositoryName): Promise<void> {
  const index = openIndex(restic.container);
  const tags = toTagOptions({ cluster: clusterId, volume: volumeId });
  const args = ['backup', '--json', '--host', 'index', '--stdin', '--stdin-filename', 'folder', ...tags];
  const input = (): Readable => Readable.from([Buffer.from(`${restic.folder}\n`)]);
  await withLockRecovery(index, { exclusive: false }, () => index.run(args, { input }));
}

/** restic's cache is a volume, so it shows which disk has the node's volumes. */
export async function findTargetDisk(container: ResticContainer): Promise<BackupStatus['target_disk']> {
  if (container.access.address.kind !== 'folder') return 'remote';
  const { target, cache } = container.layout;
  const [targetDevice, volumesDevice] = (await container.runShell(`stat -c %d ${target} ${cache}`)).split(' ');
  return targetDevice === volumesDevice ? 'same_disk' : 'other_disk';
}
