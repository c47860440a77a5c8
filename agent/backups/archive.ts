/** A node's side of the archive of a database's log: the calls of model/volume/calls/archive.ts. */
import { parseTime, rfc3339 } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { PART_PATH, SPOOL } from '../../model/volume/archive.js';
import type { ArchiveCalls, ArchivePart } from '../../model/volume/calls/archive.js';
import type { Repository } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import { repositoryFolder } from '../../model/volume/repository.js';
import type { CallHandlers } from '../server/calls.js';
import { ResticContainer } from './container.js';
import type { BackupDeps } from './deps.js';
import { Restic } from './restic.js';
import { tagOf, tagOptions } from './snapshots.js';
import { Spool } from './spool.js';
import { listRepositories } from './target.js';
import { answerOf } from './task-commands.js';
import { pastLocks } from './unlock.js';

/** The host name of parts. They need no confirmation, since only one database ever writes the log of a chain. */
const HOST = 'archive';

/** Their ids must fit into a command line. */
const REMOVALS_MAX = 1000;

type InRepository = <Result>(
  repository: Repository,
  signal: AbortSignal,
  use: (restic: Restic) => Promise<Result>,
) => Promise<Result>;

export function archiveCalls(deps: BackupDeps, inRepository: InRepository): CallHandlers<keyof ArchiveCalls> {
  return {
    'archive-command': (request, { signal }) => answerOf(deps, request, signal),
    'archive-ship': (request, { signal }) => inTurn(request.repository, () => ship(deps, request, signal)),
    'archive-list': async ({ repository }, { signal }) => ({
      parts: await inRepository(repository, signal, archiveParts),
    }),
    'archive-forget': ({ repository, snapshots }, { signal }) =>
      inTurn(repository, () => inRepository(repository, signal, (restic) => forget(restic, snapshots))),
  };
}

/** The last call that writes, by its repository. A restore may ask for the log while it is being stored. */
const writing = new Map<string, Promise<unknown>>();

function inTurn<Result>(repository: Repository, work: () => Promise<Result>): Promise<Result> {
  const key = repositoryFolder(repository);
  const done = (writing.get(key) ?? Promise.resolve()).then(work);
  const over: Promise<unknown> = Promise.allSettled([done]).then(
    () => writing.get(key) === over && writing.delete(key),
  );
  writing.set(key, over);
  return done;
}

type Shipment = RequestOf<'archive-ship'>;

async function ship(deps: BackupDeps, request: Shipment, signal: AbortSignal): Promise<ResultOf<'archive-ship'>> {
  const { repository, create, spool: name } = request;
  const { engine } = deps.work;
  if (!(await engine.named(name))) return { next: '' };
  const mounts = [{ Type: 'volume', Source: name, Target: SPOOL } as const];
  const next = await ResticContainer.use(deps, { target: repository.target, signal, mounts }, async (container) => {
    const restic = new Restic(container, repositoryFolder(repository));
    if (create) {
      await listRepositories(container); // as in createRepository. But the index lists only volumes
      await restic.createIfMissing();
    }
    return storeChains(restic, request);
  });
  if (request.chain === '') await engine.removeUnused(name);
  return { next };
}

async function storeChains(
  restic: Restic,
  { chain: present, until, segmentsMax = Infinity }: Shipment,
): Promise<string> {
  const spool = new Spool(restic.container);
  let next = '';
  for (const chain of await spool.chains()) {
    const { segments, awaited, ...part } = await spool.gather(chain, chain === present ? until : '');
    const [first, last] = [segments[0], segments.at(-1)];
    if (first !== undefined && last !== undefined) {
      const tags = tagOptions({ chain, first, last, until: part.until });
      // Each new link changes the ctime of a file.
      const args = ['backup', '--json', '--host', HOST, '--ignore-ctime', ...tags, PART_PATH];
      await pastLocks(restic, { exclusive: false }, () => restic.run(args));
    }
    if (chain !== present) await spool.removeChain(chain);
    else {
      next = last ?? awaited;
      if (segments.length > segmentsMax) await spool.removeSegments(chain, segments.slice(0, -1));
    }
  }
  return next;
}

async function forget(restic: Restic, snapshots: readonly string[]): Promise<object> {
  const alone = (...args: string[]) => pastLocks(restic, { exclusive: true }, () => restic.run(args));
  await alone('forget', '--', ...snapshots.slice(0, REMOVALS_MAX));
  // No log is stored meanwhile, so it moves little data.
  await alone('prune', '--max-repack-size', '256M');
  return {};
}

/** Returns the oldest first. `restic`: for the repository of the log. */
export async function archiveParts(restic: Restic): Promise<ArchivePart[]> {
  const snapshots = await restic.snapshots().catch((error: unknown) => {
    if (!hasCode(error, 'REPOSITORY_MISSING')) throw error;
    return [];
  });
  return snapshots
    .filter(({ hostname }) => hostname === HOST)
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
      };
    })
    .sort((a, b) => parseTime(a.time) - parseTime(b.time));
}
