/** Where the log of a database is stored, and which parts of it a restore needs. Pure. */
import type { ArchivePart } from './calls/archive.js';
import type { Base } from './calls/backup.js';
import type { RepositoryName } from './repository.js';

/** No name of a volume begins with "_". */
const PREFIX = '_archive.';

/** Returns the repository of a volume's log. It has one of its own, so that no lock of a backup holds the log up. */
export const archiveOf = <Name extends RepositoryName>(repository: Name): Name => ({
  ...repository,
  volumeId: `${PREFIX}${repository.volumeId}`,
});

/** Where containers have the receiver's volume. It has a folder for each chain. */
export const SPOOL = '/archive';
/** The folder of a part with its segments. Files with other names are in each part of their chain. */
export const PART_PATH = `${SPOOL}/wal`;
/** Ends the name of the segment that is still written. */
export const OPEN_SUFFIX = '.partial';

/** Returns the parts that can be replayed onto a base backup, in their order. `parts`: oldest first. */
export function partsFor(base: Pick<Base, 'chain' | 'first'>, parts: readonly ArchivePart[]): ArchivePart[] {
  const needed: ArchivePart[] = [];
  for (const part of parts.toReversed()) {
    const isRepeated = needed.some(({ first, last }) => first <= part.first && last >= part.last);
    if (part.chain === base.chain && part.last >= base.first && !isRepeated) needed.push(part);
  }
  return needed.reverse();
}
