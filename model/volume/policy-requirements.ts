/**
 * What a volume's policy requires of the service that mounts the volume. The managers refuse a specification that does
 * not meet it, and a rollback must not make one. Pure.
 */
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { listUnsharedFolders } from '../host-paths/binds.js';
import { listClusterNetworks } from '../network/needs.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { formatSetting } from '../service/label-settings.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { findWantedBackupPolicy, getEffectiveVolumePolicy } from '../stack/backup.js';
import { getBackupMethod, runsCommands } from './methods/table.js';
import { findUntrackedReason } from './policy.js';
import { findUnmetStandbyRequirement } from './standby-requirements.js';

export const lacksBackupsToRestore = (spec: ServiceSpec, { source, on_loss, backup }: VolumePolicy): boolean =>
  on_loss === 'restore' && !backup && (findWantedBackupPolicy(spec)?.excluded.includes(source) ?? true);

/**
 * Returns why the policy's backups cannot be made or restored, or undefined. Their commands run in a task of
 * `backup.service`, or of this service if that is "". The command `load` restores a database dump, and `ready` tests
 * whether the database is up for that. With `load_offline`, `load` runs in a container without the running database.
 */
export function findBackupObstacle(spec: ServiceSpec, { source, backup }: VolumePolicy): string | undefined {
  if (!backup) return undefined;
  const untrackedReason = findUntrackedReason(spec, source);
  if (untrackedReason !== undefined) return `it cannot be backed up: ${untrackedReason}`;
  if (!['', spec.name].includes(backup.service)) return undefined;
  if (runsCommands(backup) && isJob(spec)) return 'the commands of its backups cannot run in a job: name a service';
  const method = getBackupMethod(backup);
  const isHealthcheckOff = spec.task_template.container_spec.healthcheck?.test[0] === 'NONE';
  if (method.needsReady && !backup.load_offline && backup.ready.length === 0 && isHealthcheckOff)
    return 'the health check is off, so a restore needs the command "ready" to know when "load" can run';
  return method.findProblem?.(spec, backup);
}

/** Returns why the volume cannot have the standby that `policy`, one of `spec.volumes`, asks for, or undefined. */
export function findStandbyObstacle(spec: ServiceSpec, policy: VolumePolicy): string | undefined {
  const { source, standby, shared_by_tasks, on_loss } = policy;
  if (!standby) return undefined;
  const { mode, autoscale, task_template: task } = spec;
  const { command, args, mounts } = task.container_spec;
  return (
    findUnmetStandbyRequirement({
      isSingle: !mode.global && !isJob(spec) && !autoscale && (mode.replicated?.replicas ?? 1) <= 1,
      isInPod: task.network_owner !== '',
      hasOverlay: listClusterNetworks(task).length > 0,
      entrypoint: command,
      args,
      labels: spec.labels,
      isReadOnly: mounts.every((mount) => mount.source !== source || mount.read_only),
      hasSubpath: mounts.some((mount) => mount.source === source && mount.volume_options?.subpath),
      otherVolumes: listLocalVolumes(task).filter(
        (name) => name !== source && !isReproducibleVolume({ spec: task }, spec, name),
      ),
      untrackedReason: findUntrackedReason(spec, source),
      isShared: shared_by_tasks,
      mayStartEmpty: on_loss === 'empty',
      backupMethod: getEffectiveVolumePolicy(spec, source)?.backup?.method,
    }) ?? findHostFolderProblem(spec)
  );
}

/**
 * Returns why a writable bind mount rules out a standby, or undefined. Such a mount ties the service to its node, so
 * the standby could never take over. A label can declare that the folder of any node will do.
 */
function findHostFolderProblem(spec: ServiceSpec): string | undefined {
  const [folder] = listUnsharedFolders(spec);
  return (
    folder &&
    `the service may write to ${folder} on its host, so it would wait for that node. Mount the path read-only, ` +
      `or add ${formatSetting('x-shared-paths', [folder])} if any node's will do`
  );
}
