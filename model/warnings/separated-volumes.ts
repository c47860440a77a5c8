import type { ServiceSpec } from '../../proto/types.js';
import { isSameDirectory } from '../directories/directory.js';
import { formatLocation, listTrackedMounts, type TrackedMount } from '../directories/write-records.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { createWarning, type Warning } from './warning.js';

const listVolumeMounts = (spec: ServiceSpec): TrackedMount[] =>
  listTrackedMounts(buildFirstSlotTask(spec))
    .filter(({ volume }) => volume !== '')
    .map((mount) => ({ ...mount, data_folder: '' }));

/**
 * Each service stores the options of its volumes. So one that a deploy leaves as it is keeps the former device or
 * subpath, and no longer shares its files with the others. `kept` are the stack's services that the deploy does not
 * remove.
 */
export function warnAboutSeparatedVolumes(kept: readonly ServiceSpec[], deployed: readonly ServiceSpec[]): Warning[] {
  const leftOut = kept.filter((spec) => !deployed.some(({ name }) => name === spec.name));
  const mounts = leftOut.length > 0 ? deployed.flatMap(listVolumeMounts) : [];
  /** Services may use different subpaths on purpose, so only one that has shared the old subpath counts. */
  const findNextSubpath = (old: TrackedMount): TrackedMount | undefined => {
    const sharers = kept.filter((spec) => listVolumeMounts(spec).some((mount) => isSameDirectory(mount, old)));
    const nextMounts = deployed
      .filter((spec) => sharers.some(({ name }) => name === spec.name))
      .flatMap(listVolumeMounts)
      .filter(({ volume }) => volume === old.volume);
    return nextMounts.some((mount) => isSameDirectory(mount, old)) ? undefined : nextMounts[0];
  };
  return leftOut.flatMap((spec) =>
    listVolumeMounts(spec).flatMap((old) => {
      const next =
        mounts.find(({ volume, device }) => volume === old.volume && device !== old.device) ?? findNextSubpath(old);
      if (!next) return [];
      return createWarning(
        'orphan_keeps_volume',
        `${spec.name}: it is not in the file, so it keeps the ${formatLocation(old)}, while the other services get the ${formatLocation(next)}. Add it to the file, or remove it with --prune`,
      );
    }),
  );
}
