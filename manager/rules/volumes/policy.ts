/**
 * Computes the policy of a local volume (its backups, its PostgreSQL standby, and what happens when its node is lost)
 * from the policies of the services that mount it, and of their stacks. Pure.
 */
import { STACK_LABEL } from '../../../model/labels.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import {
  isExcludedTarget,
  buildInheritedPolicy,
  findStackBackupPolicy,
  resolveStackBackup,
  findDefaultBackupPolicy,
  listUnwantedSources,
  replacesDefaultBackups,
} from '../../../model/stack/backup.js';
import { getAnonymousOnLoss } from '../../../model/volume/anonymous-content.js';
import { mergeAutoRestoreSettings } from '../../../model/volume/auto-restore.js';
import { isSharedBy, resolveSharing } from '../../../model/volume/binding.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { resolveNodeIndependentVolumeName, writesToVolume, type MountingTask } from '../../../model/volume/names.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import type {
  BackupPolicy,
  OnLoss,
  Service,
  ServiceSpec,
  StackBackupPolicy,
  VolumePolicy,
} from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { DefaultCoverage } from './secondary-backups.js';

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
export function mergeVolumePolicies(view: StoreView, consumers: readonly VolumeConsumer[], name: string): VolumePolicy {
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
  const [inherited = null] = listCoverings(view, ordered, name).map(({ spec, policy }) =>
    buildInheritedPolicy(policy, spec.name),
  );
  const anonymous = consumers
    .flatMap(({ sample }) => sample.anonymous_volumes ?? [])
    .find((each) => each.name === name);
  const onLoss =
    ON_LOSS_BY_SAFETY.find((choice) => requested.some(({ on_loss }) => on_loss === choice)) ??
    (anonymous ? getAnonymousOnLoss(anonymous) : 'inherit');
  return makeVolumePolicy({
    on_loss: onLoss,
    ...mergeAutoRestoreSettings(requested.filter(({ on_loss }) => on_loss === onLoss)),
    backup: requested.find(({ backup }) => backup)?.backup ?? inherited,
    shared_by_tasks: requested.some(({ isShared }) => isShared),
    standby: requested.some(({ standby }) => standby),
  });
}

/** Returns the stacks whose whole-stack backups (backup sets) include the volume. */
export const listBackupSetStacks = (view: StoreView, consumers: readonly VolumeConsumer[], name: string): string[] =>
  listStacks(listCoverings(view, consumers, name));

/** Returns how default backups cover the volume, whether or not it also has an `x-backup`. */
export function findDefaultCoverage(
  view: StoreView,
  consumers: readonly VolumeConsumer[],
  name: string,
): DefaultCoverage | undefined {
  if (listOwnPolicies(consumers, name).some(replacesDefaultBackups)) return undefined;
  const coverings = selectCoverings(consumers, name, (spec) => {
    const policy = findDefaultBackupPolicy(listNeighbors(view, spec), view.cluster());
    return policy && { ...policy, excluded: listUnwantedSources(spec) };
  });
  const [first] = coverings;
  return first && { policy: buildInheritedPolicy(first.policy, first.spec.name), stacks: listStacks(coverings) };
}

interface Covering {
  spec: ServiceSpec;
  policy: StackBackupPolicy;
}

const listStacks = (coverings: readonly Covering[]): string[] =>
  [...new Set(coverings.flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []))].sort();

const listNeighbors = (view: StoreView, { labels }: ServiceSpec): Iterable<Service> =>
  view.services.byStack(labels[STACK_LABEL] ?? '');

const listOwnPolicies = (consumers: readonly VolumeConsumer[], name: string): BackupPolicy[] =>
  consumers.flatMap(({ service, sample }) =>
    service.spec.volumes.flatMap(({ source, backup }) =>
      backup && resolveNodeIndependentVolumeName(source, sample) === name ? backup : [],
    ),
  );

/** Returns the services whose stack's backups cover the volume. With any `x-backup`, default backups are only secondary. */
function listCoverings(view: StoreView, consumers: readonly VolumeConsumer[], name: string): Covering[] {
  const coverings = selectCoverings(consumers, name, (spec) => resolveStackBackup(spec, view.cluster()));
  const written = coverings.filter(({ policy }) => !isBuiltIn(policy));
  if (written.length > 0 || listOwnPolicies(consumers, name).length > 0) return written;
  // A deploy may have left out a service, which then knows nothing of its stack's `x-backup`.
  return coverings.filter(({ spec }) => isBuiltIn(findStackBackupPolicy(listNeighbors(view, spec), view.cluster())));
}

/**
 * If any service writes to the volume, only writers count: a stack that only reads must neither stop the writers nor
 * restore older data over theirs.
 */
function selectCoverings(
  consumers: readonly VolumeConsumer[],
  name: string,
  findPolicy: (spec: ServiceSpec) => StackBackupPolicy | undefined,
): Covering[] {
  const writers = consumers.filter(({ sample }) => writesToVolume(sample, name));
  return (writers.length > 0 ? writers : consumers).flatMap(({ service: { spec }, sample }) => {
    const policy = findPolicy(spec);
    const anonymous = sample.anonymous_volumes?.filter(({ target }) => !isExcludedTarget(spec, target)) ?? [];
    const isCovered = [...listLocalVolumes(spec.task_template), ...anonymous.map((volume) => volume.name)].some(
      (source) => !policy?.excluded.includes(source) && resolveNodeIndependentVolumeName(source, sample) === name,
    );
    return policy && isCovered ? { spec, policy } : [];
  });
}
