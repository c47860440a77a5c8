/**
 * Warnings about a service's volumes that can be derived from its specification alone. Two volume options of a stack
 * file may have no effect: `x-shared` (all tasks use one copy), and on-loss (what a task does if the volume's node is
 * lost). Both only work for a service that is "bound" to the volume, which means that its tasks run on the node with
 * the data. Neither works for an "untracked" volume: one with a driver, or with a name that depends on the node or
 * task. On-loss also works on shared storage.
 */
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isBoundToVolume } from '../volume/binding.js';
import { getBackupMethod } from '../volume/methods/table.js';
import { buildFirstSlotTask, findUntrackedReason, listOnLossVolumes } from '../volume/policy.js';
import { createWarning, type Warning } from './warning.js';

export function listVolumePolicyWarnings(spec: ServiceSpec): Warning[] {
  return spec.volumes.flatMap((policy) =>
    [listSharedWarnings, listOnLossWarnings, listBackupMethodWarnings].flatMap((rule) => rule(spec, policy)),
  );
}

function listSharedWarnings(spec: ServiceSpec, { source, shared_by_tasks }: VolumePolicy): Warning[] {
  const reason = shared_by_tasks ? (findUntrackedReason(spec, source) ?? explainUnbound(spec, source)) : undefined;
  return reason === undefined
    ? []
    : [
        createWarning(
          'ineffective_sharing',
          `${spec.name}: sharing changes nothing for the volume ${source}: ${reason}`,
        ),
      ];
}

function listOnLossWarnings(spec: ServiceSpec, { source, on_loss }: VolumePolicy): Warning[] {
  // `inherit` (unset) and `empty` (start without the data) need no binding. A job runs on the node of the service that
  // has the data, so its own setting does not matter.
  if (on_loss === 'inherit' || on_loss === 'empty' || isJob(spec)) return [];
  if (listOnLossVolumes(spec.task_template).includes(source) && !listLocalVolumes(spec.task_template).includes(source))
    return [];
  const reason = findUntrackedReason(spec, source) ?? explainUnbound(spec, source);
  return reason === undefined
    ? []
    : [
        createWarning(
          'ineffective_on_loss',
          `${spec.name}: on-loss "${on_loss}" changes nothing for the volume ${source}: ${reason}`,
        ),
      ];
}

function explainUnbound(spec: ServiceSpec, source: string): string | undefined {
  if (isBoundToVolume(spec, source, buildFirstSlotTask(spec))) return undefined;
  if (spec.mode.global ?? spec.mode.global_job) return 'each task of a global service uses the copy of its own node';
  return `each replica uses the copy of the node on which it starts. ${formatPerSlotAdvice(source)}`;
}

const formatPerSlotAdvice = (source: string): string =>
  `To give each replica its own persistent data, name the volume "${source}-{{.Task.Slot}}"`;

/**
 * Returns the warnings of the volume's backup method: the way in which its data is read, such as by a database dump.
 * `backup.service` names the service that runs the backup, and "" means this one.
 */
function listBackupMethodWarnings(spec: ServiceSpec, { source, backup }: VolumePolicy): Warning[] {
  if (!backup || (backup.service !== '' && backup.service !== spec.name)) return []; // that service gets the warnings
  return getBackupMethod(backup).listWarnings?.(spec, source, backup) ?? [];
}
