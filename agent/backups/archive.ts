/** A node's side of the archive of a database's log: the calls of model/volume/calls/archive.ts. */
import { parseTime, rfc3339 } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import type { ArchivePart } from '../../model/volume/calls/archive.js';
import type { Restic } from './restic.js';
import { tagOf } from './snapshots.js';

/** The host name of parts. They need no confirmation, since only one database ever writes the log of a chain. */
const HOST = 'archive';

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
