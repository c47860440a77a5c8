/**
 * Helpers for a service's volume policies (`ServiceSpec.volumes`): backups, sharing, standby, and what happens when the
 * volume's node is lost.
 */
import { sameMessage } from '../../proto/objects.js';
import type { BackupPolicy, ServiceSpec, TaskSpec, VolumePolicy } from '../../proto/types.js';
import { localVolumes } from '../service/local-volumes.js';
import { lastingName, type Mounter } from './names.js';

/** Returns the sources of the mounts that a policy can name. */
export function namedVolumes({ container_spec: { mounts } }: TaskSpec): string[] {
  return [...new Set(mounts.flatMap(({ type, source }) => (type === 'volume' && source !== '' ? [source] : [])))];
}

/** Returns the sources of the mounts whose WAL is archived from the service's database. */
export const listArchivedVolumes = ({ name, volumes, task_template }: ServiceSpec): string[] =>
  mountedOnly(volumes, task_template)
    .filter(({ backup }) => backup?.method === 'postgres' && ['', name].includes(backup.service))
    .map(({ source }) => source);

/** Whether the policy sets anything. Otherwise the cluster's setting applies. */
export const isChosen = ({ on_loss, backup, shared_by_tasks, standby }: VolumePolicy): boolean =>
  on_loss !== 'inherit' || backup !== null || shared_by_tasks || standby;

/** Drops the policies of volumes that the tasks do not mount. */
export function mountedOnly(policies: readonly VolumePolicy[], task: TaskSpec): VolumePolicy[] {
  const sources = namedVolumes(task);
  return policies.filter(({ source }) => sources.includes(source));
}

/**
 * Whether two specifications differ in their volume or backup policies, and in nothing else. Such a change affects no
 * task.
 */
export const differsInPolicies = (before: ServiceSpec, after: ServiceSpec): boolean =>
  !sameMessage(policiesOf(before), policiesOf(after)) && sameMessage({ ...before, ...policiesOf(after) }, after);

const policiesOf = ({ volumes, stack_backup }: ServiceSpec) => ({ volumes, stack_backup });

/**
 * Returns `earlier` with the stack backup policy of `current`, and with the current policies of the volumes that both
 * mount.
 */
export function withPoliciesOf(present: ServiceSpec, earlier: ServiceSpec): ServiceSpec {
  const mounted = namedVolumes(present.task_template);
  const own = earlier.volumes.filter(({ source }) => !mounted.includes(source));
  const volumes = [...mountedOnly(present.volumes, earlier.task_template), ...own];
  return { ...earlier, volumes, stack_backup: present.stack_backup };
}

/**
 * Returns a stand-in for the task in slot 1 of a service, with the fields that volume names depend on. The task need
 * not exist.
 */
export const firstTaskOf = ({ name, labels, task_template }: ServiceSpec, id = name): Mounter => ({
  service_id: id,
  service_name: name,
  service_labels: labels,
  slot: 1,
  spec: task_template,
});

/** Like `buildFirstSlotTask`, for each slot of the service. */
export const slotsOf = (spec: ServiceSpec): Mounter[] =>
  Array.from({ length: spec.mode.replicated?.replicas || 1 }, (_, at) => ({ ...firstTaskOf(spec), slot: at + 1 }));

export const UNTRACKED = {
  driver: 'it has a driver or driver options, so its data is not in the folder of an engine',
  name: "its name contains the node or the task's id, so the next task may get another volume",
} as const;

/** Returns why the store has no record of a volume that the service mounts. */
export function whyUntracked(spec: ServiceSpec, source: string): string | undefined {
  if (!localVolumes(spec.task_template).includes(source)) return UNTRACKED.driver;
  return lastingName(source, firstTaskOf(spec)) === undefined ? UNTRACKED.name : undefined;
}

/**
 * The allowed values of the cluster's on-loss setting. A restore loses what was written since the backup, so it is
 * never a default.
 */
export const CLUSTER_ON_LOSS = 'wait or empty. Only a volume with x-backup can choose restore';

/** Returns "daily 7, weekly 4", or "" for the default. */
export const retentionText = (keep: BackupPolicy['keep']): string =>
  Object.entries(keep ?? {})
    .flatMap(([period, count]) => (count ? [`${period} ${count}`] : []))
    .join(', ');

export const SHARED_NEVER_EMPTY =
  'a shared volume cannot have on-loss "empty", since a task that started elsewhere would not share it';
