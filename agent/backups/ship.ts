/**
 * Uploads PostgreSQL's WAL to the backup storage (`target`). The WAL comes from the spool: the volume into which a
 * receiver service streams it from the database. Each upload is a restic snapshot, called a part.
 *
 * WAL is grouped into chains, each of which is one unbroken history of the database. To tell histories apart, a
 * checksum of a WAL segment up to a position serves as a fingerprint. A `Sandbox` is a temporary container, here for
 * working on the spool's files.
 */
import { parseTime, formatRfc3339 } from '../../lib/clock.js';
import { getLastFingerprint, PART_PATH, computePartExtent, SPOOL_PATH } from '../../model/volume/archive.js';
import type { ArchivePart } from '../../model/volume/calls/archive.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import { formatRepositoryFolder } from '../../model/volume/repository.js';
import { parseFingerprint } from '../../model/volume/wal.js';
import { ResticContainer } from './restic-container.js';
import type { BackupDeps } from './deps.js';
import { Restic, ignoreMissingRepository } from './restic.js';
import { Sandbox } from './sandbox.js';
import { ARCHIVE_HOST, getSnapshotTag, toTagOptions, type ResticSnapshot } from './snapshots.js';
import { WalSpool, type GatheredSegments } from './spool.js';
import { listRepositories } from './target.js';
import { withLockRecovery } from './unlock.js';

type ShipRequest = NodeCallRequest<'archive-ship'>;
type ShipResult = NodeCallResult<'archive-ship'>;

const createSpoolMount = (spool: string) => ({ Type: 'volume', Source: spool, Target: SPOOL_PATH }) as const;

/** Returns the fingerprint of the chain's WAL in the spool, or "" if the spool does not have the chain. */
export async function fingerprintSpool(
  deps: BackupDeps,
  { spool: name, image, chain }: NodeCallRequest<'archive-fingerprint'>,
  signal: AbortSignal,
): Promise<NodeCallResult<'archive-fingerprint'>> {
  if (!(await deps.volumeGuard.engine.findVolume(name))) return { fingerprint: '' };
  return Sandbox.use(deps, { image, signal, mounts: [createSpoolMount(name)] }, async (sandbox) => {
    const spool = new WalSpool(sandbox);
    const hasChain = (await spool.listChains()).includes(chain);
    return { fingerprint: hasChain ? await spool.computeFingerprint(await spool.gather(chain)) : '' };
  });
}

/**
 * Uploads the spool. An empty `request.chain` means that the receiver is gone, so the spool volume is removed
 * afterwards.
 */
export async function shipWal(deps: BackupDeps, request: ShipRequest, signal: AbortSignal): Promise<ShipResult> {
  const { repository, create, spool: name } = request;
  const { target } = repository;
  const { engine } = deps.volumeGuard;
  if (!(await engine.findVolume(name))) return { next: '' };
  const mounts = [{ ...createSpoolMount(name), ReadOnly: true }];
  const shipped = await ResticContainer.use(deps, { target, signal, mounts }, async (container) => {
    const restic = new Restic(container, formatRepositoryFolder(repository));
    const snapshots = await ignoreMissingRepository(restic.listSnapshots());
    if (!snapshots && create) {
      await listRepositories(container); // throws if the target is not initialized
      await restic.init();
    }
    return Sandbox.use(deps, { image: target.image, signal, mounts: [createSpoolMount(name)] }, (sandbox) =>
      uploadChains(restic, new WalSpool(sandbox), request, toArchiveParts(snapshots)),
    );
  });
  if (request.chain === '') await engine.removeUnused(name);
  return shipped;
}

/**
 * Uploads one part for each chain in the spool, and deletes all chains except the current one. Once the current chain
 * has more than `segmentsMax` segments, all but its last are deleted from the spool too.
 *
 * In the result, `next` is the segment at which the receiver continues: the last one, or else one whose file is still
 * empty (`awaited`), or else "". `lacksArchived` means that the target has WAL of the current chain that the spool
 * lacks, so that chain was not uploaded.
 */
async function uploadChains(
  restic: Restic,
  spool: WalSpool,
  request: ShipRequest,
  parts: readonly ArchivePart[],
): Promise<ShipResult> {
  const { chain: currentChain, until, position = '', fingerprint = '', segmentsMax = Infinity } = request;
  let shipped: ShipResult = { next: '' };
  for (const chain of await spool.listChains()) {
    const gathered = await spool.gather(chain, chain === currentChain ? { until, position } : undefined);
    const { segments, awaited } = gathered;
    const storedParts = parts.filter((part) => part.chain === chain);
    const isContinuous = await continuesArchive(spool, gathered, storedParts);
    if (isContinuous) await uploadPart(restic, spool, { ...gathered, chain, fingerprint }, storedParts);
    if (chain !== currentChain) await spool.removeChain(chain);
    else if (!isContinuous) shipped = { next: '', lacksArchived: true };
    else {
      shipped = { next: segments.at(-1) ?? awaited };
      if (segments.length > segmentsMax) await spool.removeSegments(chain, segments.slice(0, -1));
    }
  }
  return shipped;
}

/**
 * Whether the segments contain the end of the archived WAL, or begin after it. This detects a host that was reverted to
 * a disk snapshot: there, the database, the receiver and the leader all agree with each other, and only the backup
 * target shows that they went back in time.
 */
async function continuesArchive(
  spool: WalSpool,
  gathered: GatheredSegments,
  parts: readonly ArchivePart[],
): Promise<boolean> {
  const end = parseFingerprint(getLastFingerprint(parts));
  const [first] = gathered.segments;
  return !end || first === undefined || end.segment < first || spool.contains(gathered, end);
}

/**
 * Uploads the segments as one snapshot. Its tags say up to which time (`until`) and WAL position the archive is
 * complete.
 */
async function uploadPart(
  restic: Restic,
  spool: WalSpool,
  part: GatheredSegments & { chain: string; fingerprint: string },
  storedParts: readonly ArchivePart[],
): Promise<void> {
  const { segments, chain, until, position, fingerprint } = part;
  const [first, last] = [segments[0], segments.at(-1)];
  if (first === undefined || last === undefined) return;
  const requestedFingerprint = parseFingerprint(fingerprint);
  const matchesFingerprint = requestedFingerprint && (await spool.contains(part, requestedFingerprint));
  const extent = computePartExtent(
    { first, until, position, fingerprint: matchesFingerprint ? fingerprint : '' },
    storedParts,
  );
  const tags = toTagOptions({ chain, first, last, ...extent });
  // The ctime is ignored because the segments are hard-linked into the folder to upload, and each new link changes a
  // file's ctime.
  const options = [
    '--json',
    '--host',
    ARCHIVE_HOST,
    '--ignore-ctime',
    ...tags,
    ...restic.container.layout.excludeOptions,
  ];
  await withLockRecovery(restic, { exclusive: false }, () => restic.run(['backup', ...options, PART_PATH]));
}

/** Returns the oldest part first. `restic` must be the client for the WAL repository. */
export async function listArchiveParts(restic: Restic): Promise<ArchivePart[]> {
  return toArchiveParts(await ignoreMissingRepository(restic.listSnapshots()));
}

function toArchiveParts(snapshots: readonly ResticSnapshot[] = []): ArchivePart[] {
  return snapshots
    .filter(({ hostname }) => hostname === ARCHIVE_HOST)
    .map((snapshot) => {
      const getTag = (name: keyof ArchivePart): string => getSnapshotTag(snapshot, name);
      const time = formatRfc3339(parseTime(snapshot.time));
      return {
        snapshot: snapshot.id,
        time,
        chain: getTag('chain'),
        first: getTag('first'),
        last: getTag('last'),
        until: getTag('until'),
        position: getTag('position'),
        fingerprint: getTag('fingerprint'),
      };
    })
    .sort((a, b) => parseTime(a.time) - parseTime(b.time));
}
