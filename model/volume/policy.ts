/**
 * Helpers for a service's volume policies (`ServiceSpec.volumes`). A policy sets a volume's backups, whether all tasks
 * share one copy of it, whether its database has a standby, and `on_loss`. `on_loss` says what a task does when the
 * volume's node is lost: `wait`, `restore` a backup, start `empty`, or `inherit` the cluster's setting. `stack_backup`
 * is the policy for backups of the whole stack.
 */
import { makeVolumePolicy } from '../../proto/blank.js';
import { isSameMessage } from '../../proto/objects.js';
import type { BackupPolicy, ServiceSpec, TaskSpec, VolumePolicy } from '../../proto/types.js';
import { classifyStorage } from '../directories/storage.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { resolveNodeIndependentVolumeName, type MountingTask } from './names.js';

/** Returns the sources of the mounts that a policy can name. */
export function listNamedVolumeSources({ container_spec: { mounts } }: TaskSpec): string[] {
  return [...new Set(mounts.flatMap(({ type, source }) => (type === 'volume' && source !== '' ? [source] : [])))];
}

/** Returns the named volumes for which `on_loss` has a meaning. A volume with `o: bind` may be on shared storage. */
export function listOnLossVolumes(task: TaskSpec): string[] {
  const mounts = task.container_spec.mounts.filter((mount) =>
    ['volume', 'folder', 'shared'].includes(classifyStorage(mount).kind),
  );
  return listNamedVolumeSources({ ...task, container_spec: { ...task.container_spec, mounts } });
}

/**
 * Returns the volumes of the service's PostgreSQL database whose WAL is archived continuously, as the backup method
 * `postgres` does. An empty `backup.service` means this service.
 */
export const listArchivedVolumes = ({ name, volumes, task_template }: ServiceSpec): string[] =>
  filterMountedPolicies(volumes, task_template)
    .filter(({ backup }) => backup?.method === 'postgres' && ['', name].includes(backup.service))
    .map(({ source }) => source);

/** Whether the policy sets anything. Otherwise the cluster's setting applies. */
export const hasExplicitPolicy = ({
  on_loss,
  backup,
  shared_by_tasks,
  separate_copies,
  standby,
}: VolumePolicy): boolean => on_loss !== 'inherit' || backup !== null || shared_by_tasks || separate_copies || standby;

/** Returns the policies with a change to that of one volume. A policy that sets nothing is dropped. */
export function withVolumePolicy(
  policies: readonly VolumePolicy[],
  source: string,
  change: Partial<VolumePolicy>,
): VolumePolicy[] {
  const all = policies.some((policy) => policy.source === source)
    ? policies
    : [...policies, makeVolumePolicy({ source })].sort((a, b) => (a.source < b.source ? -1 : 1));
  return all.map((policy) => (policy.source === source ? { ...policy, ...change } : policy)).filter(hasExplicitPolicy);
}

/** Drops the policies of volumes that the tasks do not mount. */
export function filterMountedPolicies(policies: readonly VolumePolicy[], task: TaskSpec): VolumePolicy[] {
  const sources = listNamedVolumeSources(task);
  return policies.filter(({ source }) => sources.includes(source));
}

/**
 * Whether two specifications differ in their volume or backup policies, and in nothing else. Such a change affects no
 * task.
 */
export const differsOnlyInPolicies = (before: ServiceSpec, after: ServiceSpec): boolean =>
  !isSameMessage(pickPolicies(before), pickPolicies(after)) &&
  isSameMessage({ ...before, ...pickPolicies(after) }, after);

const pickPolicies = ({ volumes, stack_backup, backup_opt_out }: ServiceSpec) => ({
  volumes,
  stack_backup,
  backup_opt_out,
});

/** Returns a stand-in for the task in a slot, with the fields that volume names depend on. The task need not exist. */
export const buildSlotTask = ({ name, labels, task_template }: ServiceSpec, slot: number, id = name): MountingTask => ({
  service_id: id,
  service_name: name,
  service_labels: labels,
  slot,
  spec: task_template,
});

export const buildFirstSlotTask = (spec: ServiceSpec, id?: string): MountingTask => buildSlotTask(spec, 1, id);

/** Like `buildSlotTask`, for each slot of the service. */
export const buildSlotTasks = (spec: ServiceSpec, id?: string): MountingTask[] =>
  Array.from({ length: spec.mode.replicated?.replicas || 1 }, (_, index) => buildSlotTask(spec, index + 1, id));

export const UNTRACKED_REASONS = {
  driver: 'it has a driver or driver options, so its data is not in the folder of an engine',
  name: "its name contains the node or the task's id, so the next task may get another volume",
} as const;

/** Returns why the cluster does not track on which node a mounted volume has its data, or undefined if it does. */
export function findUntrackedReason(spec: ServiceSpec, source: string): string | undefined {
  if (!listLocalVolumes(spec.task_template).includes(source)) return UNTRACKED_REASONS.driver;
  return resolveNodeIndependentVolumeName(source, buildFirstSlotTask(spec)) === undefined
    ? UNTRACKED_REASONS.name
    : undefined;
}

/**
 * The allowed values of the cluster's on-loss setting. A restore loses what was written since the backup, so it is
 * never a default.
 */
export const CLUSTER_ON_LOSS_CHOICES = 'wait or empty. Only a volume with x-backup can choose restore';

/** Returns "daily 7, weekly 4", or "" for the default. */
export const formatRetention = (keep: BackupPolicy['keep']): string =>
  Object.entries(keep ?? {})
    .flatMap(([period, count]) => (count ? [`${period} ${count}`] : []))
    .join(', ');

/** An error message. A volume is "shared" if all tasks of a service use the same copy of it. */
export const SHARED_NEVER_EMPTY =
  'a shared volume cannot have on-loss "empty", since a task that started elsewhere would not share it';
