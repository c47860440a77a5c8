import type { ServiceSpec } from '../../proto/types.js';
import { formatLocation, listTrackedMounts, type TrackedMount } from '../directories/write-records.js';
import { buildFirstSlotTask } from '../volume/policy.js';

const listVolumeMounts = (spec: ServiceSpec): TrackedMount[] =>
  listTrackedMounts(buildFirstSlotTask(spec))
    .filter(({ volume }) => volume !== '')
    .map((mount) => ({ ...mount, data_folder: '' }));

/**
 * Each service stores the options of its volumes. So one that a deploy leaves as it is keeps the former device, and no
 * longer shares its files with the others. `kept` are the stack's services that the deploy does not remove.
 */
export function warnAboutSeparatedVolumes(kept: readonly ServiceSpec[], deployed: readonly ServiceSpec[]): string[] {
  const leftOut = kept.filter((spec) => !deployed.some(({ name }) => name === spec.name));
  const mounts = leftOut.length > 0 ? deployed.flatMap(listVolumeMounts) : [];
  return leftOut.flatMap((spec) =>
    listVolumeMounts(spec).flatMap((old) => {
      const next = mounts.find(({ volume, device }) => volume === old.volume && device !== old.device);
      if (!next) return [];
      return `${spec.name}: it is not in the file, so it keeps the ${formatLocation(old)}, while the other services get the ${formatLocation(next)}. Add it to the file, or remove it with --prune`;
    }),
  );
}
