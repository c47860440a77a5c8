/**
 * Computes the policy of a local volume (its backups, its PostgreSQL standby, and what happens when its node is lost)
 * from the policies of the services that mount it, and of their stacks. Pure.
 */
import { STACK_LABEL } from '../../../model/labels.js';
import { listAnonymousVolumeNames, listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { buildInheritedPolicy, isCoveredByStackBackup } from '../../../model/stack/backup.js';
import { mergeAutoRestoreSettings } from '../../../model/volume/auto-restore.js';
import { isSharedBy, resolveSharing } from '../../../model/volume/binding.js';
import { resolveNodeIndependentVolumeName, writesToVolume, type MountingTask } from '../../../model/volume/names.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import type { OnLoss, Service, ServiceSpec, VolumePolicy } from '../../../proto/types.js';

export interface VolumeConsumer {
  service: Service;
  /** One of the service's tasks that mounts the volume, or the task that the service would create. */
  sample: MountingTask;
}

/**
 * What a task does when its data is unavailable, the safest choice first: wait for it, restore a backup, or start with
 * an empty volume. 'inherit' leaves the choice to the cluster's setting.
 */
const ON_LOSS_BY_SAFETY: readonly OnLoss[] = ['wait', 'restore', 'empty'];

/**
 * Returns the combined policy of all services that use the volume. A job's policy has the lowest priority, since the
 * commands of a backup cannot run in a job's tasks.
 */
export function mergeVolumePolicies(consumers: readonly VolumeConsumer[], name: string): VolumePolicy {
  const ordered = consumers.toSorted((a, b) => Number(isJob(a.service.spec)) - Number(isJob(b.service.spec)));
  const requested = ordered.flatMap(({ service, sample }) => {
    const spec = resolveSharing(service);
    return spec.volumes
      .filter(
        ({ source }) =>
          listLocalVolumes(spec.task_template).includes(source) &&
          resolveNodeIndependentVolumeName(source, sample) === name,
      )
      .map(({ source, backup, ...settings }) => ({
        ...settings,
        isShared: isSharedBy(spec, source),
        backup: backup && { ...backup, service: backup.service || spec.name },
      }));
  });
  const [inherited = null] = listCoveringSpecs(ordered, name).flatMap((spec) =>
    spec.stack_backup ? buildInheritedPolicy(spec.stack_backup, spec.name) : [],
  );
  const onLoss = ON_LOSS_BY_SAFETY.find((choice) => requested.some(({ on_loss }) => on_loss === choice)) ?? 'inherit';
  return makeVolumePolicy({
    on_loss: onLoss,
    ...mergeAutoRestoreSettings(requested.filter(({ on_loss }) => on_loss === onLoss)),
    backup: requested.find(({ backup }) => backup)?.backup ?? inherited,
    shared_by_tasks: requested.some(({ isShared }) => isShared),
    standby: requested.some(({ standby }) => standby),
  });
}

/** Returns the stacks whose whole-stack backups (backup sets) include the volume. */
export const listBackupSetStacks = (consumers: readonly VolumeConsumer[], name: string): string[] =>
  [...new Set(listCoveringSpecs(consumers, name).flatMap(({ labels }) => labels[STACK_LABEL] ?? []))].sort();

/**
 * Returns the services whose stack's backups cover the volume. If any service writes to it, only writers count: a stack
 * that only reads must neither stop the writers nor restore older data over theirs.
 */
function listCoveringSpecs(consumers: readonly VolumeConsumer[], name: string): ServiceSpec[] {
  const writers = consumers.filter(({ sample }) => writesToVolume(sample, name));
  const covers = ({ service: { spec }, sample }: VolumeConsumer): boolean =>
    [...listLocalVolumes(spec.task_template), ...listAnonymousVolumeNames(sample)].some(
      (source) => isCoveredByStackBackup(spec, source) && resolveNodeIndependentVolumeName(source, sample) === name,
    );
  return (writers.length > 0 ? writers : consumers).filter(covers).map(({ service }) => service.spec);
}
