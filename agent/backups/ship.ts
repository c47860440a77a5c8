/**
 * Ships PostgreSQL's WAL from the spool (the volume of the WAL receiver) to the backup target. Each upload is a restic
 * snapshot called a "part". A "chain" is one unbroken WAL history, and a "fingerprint" is a checksum of a segment up to
 * a position, which identifies that history.
 */
import { parseTime, rfc3339 } from '../../lib/clock.js';
import { lastFingerprint, PART_PATH, reachOf, SPOOL } from '../../model/volume/archive.js';
import type { ArchivePart } from '../../model/volume/calls/archive.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import { parseFingerprint } from '../../model/volume/wal.js';
import { ResticContainer } from './container.js';
import type { BackupDeps } from './deps.js';
import { Restic, unlessMissing } from './restic.js';
import { Sandbox } from './sandbox.js';
import { ARCHIVE, tagOf, tagOptions, type Snapshot } from './snapshots.js';
import { Spool, type GatheredSegments } from './spool.js';
import { listRepositories } from './target.js';
import { pastLocks } from './unlock.js';

type Shipment = RequestOf<'archive-ship'>;
type Shipped = ResultOf<'archive-ship'>;

const mountOf = (spool: string) => ({ Type: 'volume', Source: spool, Target: SPOOL }) as const;

export async function fingerprintSpool(
  deps: BackupDeps,
  { spool: name, image, chain }: RequestOf<'archive-fingerprint'>,
  signal: AbortSignal,
): Promise<ResultOf<'archive-fingerprint'>> {
  if (!(await deps.work.engine.named(name))) return { fingerprint: '' };
  return Sandbox.use(deps, { image, signal, mounts: [mountOf(name)] }, async (sandbox) => {
    const spool = new Spool(sandbox);
    const hasChain = (await spool.chains()).includes(chain);
    return { fingerprint: hasChain ? await spool.fingerprint(await spool.gather(chain)) : '' };
  });
}

export async function ship(deps: BackupDeps, request: Shipment, signal: AbortSignal): Promise<Shipped> {
  const { repository, create, spool: name } = request;
  const { target } = repository;
  const { engine } = deps.work;
  if (!(await engine.named(name))) return { next: '' };
  const mounts = [{ ...mountOf(name), ReadOnly: true }];
  const shipped = await ResticContainer.use(deps, { target, signal, mounts }, async (container) => {
    const restic = new Restic(container, repositoryFolder(repository));
    const snapshots = await unlessMissing(restic.snapshots());
    if (!snapshots && create) {
      await listRepositories(container); // as in createRepository, but the index lists no WAL repositories
      await restic.init();
    }
    return Sandbox.use(deps, { image: target.image, signal, mounts: [mountOf(name)] }, (sandbox) =>
      storeChains(restic, new Spool(sandbox), request, partsIn(snapshots)),
    );
  });
  if (request.chain === '') await engine.removeUnused(name);
  return shipped;
}

async function storeChains(
  restic: Restic,
  spool: Spool,
  request: Shipment,
  parts: readonly ArchivePart[],
): Promise<Shipped> {
  const { chain: present, until, position = '', fingerprint = '', segmentsMax = Infinity } = request;
  let shipped: Shipped = { next: '' };
  for (const chain of await spool.chains()) {
    const gathered = await spool.gather(chain, chain === present ? { until, position } : undefined);
    const { segments, awaited } = gathered;
    const stored = parts.filter((part) => part.chain === chain);
    const fits = await continues(spool, gathered, stored);
    if (fits) await storePart(restic, spool, { ...gathered, chain, fingerprint }, stored);
    if (chain !== present) await spool.removeChain(chain);
    else if (!fits) shipped = { next: '', lacksArchived: true };
    else {
      shipped = { next: segments.at(-1) ?? awaited };
      if (segments.length > segmentsMax) await spool.removeSegments(chain, segments.slice(0, -1));
    }
  }
  return shipped;
}

/**
 * Whether the segments contain the end of the archived WAL, or begin after it. After a whole host is reverted to a
 * snapshot, the database, the receiver and the leader all agree with each other, and only the target shows that they
 * went back in time.
 */
async function continues(spool: Spool, gathered: GatheredSegments, parts: readonly ArchivePart[]): Promise<boolean> {
  const end = parseFingerprint(lastFingerprint(parts));
  const [first] = gathered.segments;
  return !end || first === undefined || end.segment < first || spool.contains(gathered, end);
}

async function storePart(
  restic: Restic,
  spool: Spool,
  part: GatheredSegments & { chain: string; fingerprint: string },
  stored: readonly ArchivePart[],
): Promise<void> {
  const { segments, chain, until, position, fingerprint } = part;
  const [first, last] = [segments[0], segments.at(-1)];
  if (first === undefined || last === undefined) return;
  const claimed = parseFingerprint(fingerprint);
  const isReached = claimed && (await spool.contains(part, claimed));
  const reach = reachOf({ first, until, position, fingerprint: isReached ? fingerprint : '' }, stored);
  const tags = tagOptions({ chain, first, last, ...reach });
  // Each new hard link changes the ctime of a file.
  const options = ['--json', '--host', ARCHIVE, '--ignore-ctime', ...tags, ...restic.container.layout.exclusion];
  await pastLocks(restic, { exclusive: false }, () => restic.run(['backup', ...options, PART_PATH]));
}

/** Returns the oldest part first. `restic` must be the client for the WAL repository. */
export async function archiveParts(restic: Restic): Promise<ArchivePart[]> {
  return partsIn(await unlessMissing(restic.snapshots()));
}

function partsIn(snapshots: readonly Snapshot[] = []): ArchivePart[] {
  return snapshots
    .filter(({ hostname }) => hostname === ARCHIVE)
    .map((snapshot) => {
      const tag = (name: keyof ArchivePart): string => tagOf(snapshot, name);
      const time = rfc3339(parseTime(snapshot.time));
      return {
        snapshot: snapshot.id,
        time,
        chain: tag('chain'),
        first: tag('first'),
        last: tag('last'),
        until: tag('until'),
        position: tag('position'),
        fingerprint: tag('fingerprint'),
      };
    })
    .sort((a, b) => parseTime(a.time) - parseTime(b.time));
}
