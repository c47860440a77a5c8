/** Names the file that has cost a pass the most time, for the errors about a freeze that is too short. Pure. */
import { formatBytes } from '../../lib/format.js';
import { formatPath } from './listing.js';
import type { CopyPass } from './private-copy.js';

/** A smaller file takes about a millisecond, and so explains nothing. */
const NOTABLE_BYTES = 2 ** 20;
/** MySQL 8 keeps this log in its data folder by default, and lets each file grow to 1 GiB. */
const BINARY_LOG = /(\/binlog|-bin)\.\d{6,}$/;

/** Returns sentences to append to an error, or "" if no changing file is large. */
export function describeLargestChange(passes: readonly Pick<CopyPass, 'listing' | 'plan'>[]): string {
  let largest = { path: '', bytes: 0 };
  for (const { listing, plan } of passes) {
    // A reflink reads nothing, and tar skips holes.
    for (const [paths, key] of [
      [plan.patched, 'size'],
      [plan.compared, 'size'],
      [plan.archived, 'bytes'],
    ] as const)
      for (const path of paths) {
        const bytes = listing.get(path)?.[key] ?? 0;
        if (bytes > largest.bytes) largest = { path, bytes };
      }
  }
  if (largest.bytes < NOTABLE_BYTES) return '';
  const advice = BINARY_LOG.test(largest.path)
    ? '. That is a binary log: start the database with --skip-log-bin, or with a smaller --max-binlog-size'
    : '';
  return `. The largest changing file is ${formatPath(largest.path)} (${formatBytes(largest.bytes)})${advice}`;
}
