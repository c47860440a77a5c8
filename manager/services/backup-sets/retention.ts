/** Decides which backup sets stay, although `keep` no longer covers them. Pure. */
import { lacksVolumes } from '../../../model/stack/partial-set.js';
import type { BackupSet } from '../../../proto/types.js';

/**
 * A partial set must not push out what it lacks. So it keeps the last complete set before it, and for each missing
 * volume the last set that has it. `sets` are those of one repository, oldest first, including the new one.
 */
export function listSparedSets(sets: readonly BackupSet[]): BackupSet[] {
  const good = sets.filter(({ suspect }) => !suspect);
  const spared = good.flatMap((set, index) => {
    if (!lacksVolumes(set)) return [];
    const earlier = good.slice(0, index);
    const lastWithVolumes = set.missing_volumes.flatMap(
      ({ id }) => earlier.findLast((other) => !other.missing_volumes.some((missing) => missing.id === id)) ?? [],
    );
    return [...lastWithVolumes, ...earlier.filter((other) => !lacksVolumes(other)).slice(-1)];
  });
  return [...new Set(spared)];
}
