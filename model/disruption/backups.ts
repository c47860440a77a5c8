/** Finds the backups that stop the tasks of a service. */
import type { ServiceSpec } from '../../proto/types.js';
import { isReproducible } from '../project/mounts.js';
import { localVolumes } from '../service/local-volumes.js';
import { effectivePolicy, isCovered } from '../stack/backup.js';
import { methodOf } from '../volume/methods/table.js';
import { isNamedBySlot } from '../volume/names.js';
import { firstTaskOf, whyUntracked } from '../volume/policy.js';

export interface StoppingBackup {
  /** The source of the mount. */
  volume: string;
  /** "" if the backup only runs on request. */
  schedule: string;
  /**
   * Whether all tasks stop together. They do for a backup set. Per-slot or per-node volumes are otherwise backed up in
   * turn.
   */
  stopsAll: boolean;
  /** Whether the volume is part of a backup set: the backup of a whole stack at one moment. */
  isOfSet: boolean;
}

/**
 * Returns the backup that stops the most tasks. `hasRecord`: whether a task has written to a volume that was filled
 * with project files.
 */
export function findStoppingBackup(
  spec: ServiceSpec,
  hasRecord: (source: string) => boolean = () => false,
): StoppingBackup | undefined {
  const { task_template: template, stack_backup: sets, mode } = spec;
  const found = localVolumes(template).flatMap((volume): StoppingBackup[] => {
    const policy = effectivePolicy(spec, volume)?.backup;
    if (!policy || !methodOf(policy).stopsTasks || whyUntracked(spec, volume) !== undefined) return [];
    if (isReproducible({ spec: template }, spec, volume) && !hasRecord(volume)) return [];
    const isOfSet = isCovered(spec, volume);
    const stopsAll = isOfSet || !(mode.global || isNamedBySlot(volume, firstTaskOf(spec)));
    return [{ volume, schedule: (isOfSet && sets?.schedule) || policy.schedule, stopsAll, isOfSet }];
  });
  return found.find(({ stopsAll }) => stopsAll) ?? found[0];
}
