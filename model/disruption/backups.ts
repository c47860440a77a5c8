/**
 * Finds the backups that stop the tasks of a service. Whether a backup does so depends on its method, the way in which
 * it is taken.
 */
import type { BackupPolicy, ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { isStatePath } from '../directories/directory.js';
import { isDatabasePath, recognizeServer } from '../directories/servers.js';
import { isWithin } from '../host-paths/binds.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { getEffectiveVolumePolicy, isCoveredByStackBackup } from '../stack/backup.js';
import { getBackupMethod } from '../volume/methods/table.js';
import { isNamedBySlot } from '../volume/names.js';
import { buildFirstSlotTask, findUntrackedReason } from '../volume/policy.js';
import { findMemoryStore, findUnsavedProgram, isSqliteFileWithoutLog } from '../volume/write-gaps.js';
import { looksClustered } from './members.js';

export interface StoppingBackup {
  /** The source of the mount. */
  volume: string;
  /** "" if the backup only runs on request. */
  schedule: string;
  /**
   * Whether all tasks stop together, as they do for the backup of a whole stack. Otherwise, per-slot or per-node
   * volumes are backed up in turn.
   */
  stopsAll: boolean;
  /** Whether the volume is backed up together with its whole stack (such a backup is called a "backup set"). */
  isOfSet: boolean;
}

/**
 * Returns the backup that stops the most tasks. A volume that a deploy has filled with files from the stack file's
 * folder can be recreated, so it is backed up only once a task has written to it. `hasBeenWritten` says whether that
 * has happened. An "untracked" volume, whose node the cluster does not record, is not backed up.
 */
export function findStoppingBackup(
  spec: ServiceSpec,
  hasBeenWritten: (source: string) => boolean = () => false,
): StoppingBackup | undefined {
  const { task_template: template, stack_backup: stackBackup, mode } = spec;
  const backups = listLocalVolumes(template).flatMap((volume): StoppingBackup[] => {
    const policy = getEffectiveVolumePolicy(spec, volume)?.backup;
    if (
      !policy ||
      !stopsTasks(template.container_spec, volume, policy) ||
      findUntrackedReason(spec, volume) !== undefined
    )
      return [];
    if (isReproducibleVolume({ spec: template }, spec, volume) && !hasBeenWritten(volume)) return [];
    const isOfSet = isCoveredByStackBackup(spec, volume);
    const stopsAll = isOfSet || !(mode.global || isNamedBySlot(volume, buildFirstSlotTask(spec)));
    return [{ volume, schedule: (isOfSet && stackBackup?.schedule) || policy.schedule, stopsAll, isOfSet }];
  });
  return backups.find(({ stopsAll }) => stopsAll) ?? backups[0];
}

/** A program that cannot be asked to save its memory is stopped, whatever the method. */
const stopsTasks = (container: ContainerSpec, volume: string, policy: BackupPolicy): boolean =>
  getBackupMethod(policy).stopsTasks === true ||
  container.mounts.some(
    (mount) => mount.source === volume && findUnsavedProgram(container, mount, policy)?.isRedis === false,
  );

/**
 * The methods that need no stop. `same_dump` is one dump for all replicas. The advice offers `freeze` beside
 * `dump` and `live`.
 */
export type BackupRemedy = 'freeze' | 'dump' | 'same_dump' | 'live';

/**
 * Only `freeze` suits the state of an unknown program, or of a cache: it may have no dump command, and `live` would
 * damage an embedded database. Returns undefined if each of them would miss confirmed writes.
 */
export function findBackupRemedy(spec: ServiceSpec, volume: string): BackupRemedy | undefined {
  if (looksClustered(spec)) return 'same_dump';
  const { container_spec: container } = spec.task_template;
  const { image, command, args, env, mounts } = container;
  // All mounts count, since a user would give the new method to the whole stack.
  if (mounts.some((mount) => isSqliteFileWithoutLog(container, mount))) return undefined;
  const [memoryStore] = mounts.flatMap(({ target }) => findMemoryStore(container, target) ?? []);
  if (memoryStore) return memoryStore.isRedis ? 'freeze' : undefined;
  const named = mounts.filter(({ source }) => source === volume);
  // The source of a mount may be a template, and then differs from the volume's name.
  const targets = (named.length > 0 ? named : mounts).map(({ target }) => target);
  const server = recognizeServer({ image, env, words: [...command, ...args] });
  const hasServerData = (target: string): boolean =>
    server?.dataPaths.some((path) => isWithin(path, target) || isWithin(target, path)) ?? false;
  if (targets.some(hasServerData)) return server?.kind.mayBeCache ? 'freeze' : 'dump';
  if (targets.some(isDatabasePath)) return 'dump';
  return targets.some(isStatePath) ? 'freeze' : 'live';
}
