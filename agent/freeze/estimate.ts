/** Predicts from a live pass how long a freeze would take at least, so that none is tried that must fail. Pure. */
import { SECOND, type Millis } from '../../lib/clock.js';
import { formatBytes, formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { TreePath } from '../volumes/tree.js';
import { sumBytes } from './listing.js';
import { FROZEN_LANES } from './patch.js';
import { isSettled, listWritten } from './plan.js';
import type { CopyPass, FreezeEstimate } from './private-copy.js';

export interface PassTimes {
  listing: Millis;
  copying: Millis;
}

/**
 * A freeze lists the volume twice, and reads each unsettled file again, unless it can make a reflink. A time that the
 * volume's size does not explain comes from the host's load, which may be over by then, and so does not count.
 */
export function estimateFreeze(pass: CopyPass, times: PassTimes, canClone: boolean): FreezeEstimate {
  const { listing, plan, openFiles } = pass;
  const listEntries = (paths: readonly TreePath[]) => paths.flatMap((path) => listing.get(path) ?? []);
  const read = listEntries([...listWritten(plan), ...plan.compared]);
  const readAgain = canClone ? listEntries(plan.archived) : read;
  const bytes = sumBytes(readAgain.filter((entry) => !isSettled(entry, openFiles)));
  const listingTime = Math.min(2 * times.listing, (listing.size / limits.freeze_files_per_second_min) * SECOND);
  const copyingTime = Math.min(
    (times.copying / FROZEN_LANES) * (bytes / Math.max(1, sumBytes(read))),
    (bytes / limits.freeze_bytes_per_second_min) * SECOND,
  );
  return {
    duration: listingTime + copyingTime,
    cause: listingTime > copyingTime ? formatCount(listing.size, 'file') : `${formatBytes(bytes)} of changing files`,
  };
}
