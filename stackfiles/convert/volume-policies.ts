/**
 * Converts the volume settings of a parsed Compose file (`project`). Each service gets the policies of the volumes that
 * it mounts: `x-backup`, `x-on-loss` (what to do if the volume's node is lost), `x-shared` (several tasks use the same
 * data) and `x-standby`.
 */
import { getBackupMethod } from '../../model/volume/methods/table.js';
import { resolveNodeIndependentVolumeName } from '../../model/volume/names.js';
import { buildFirstSlotTask, UNTRACKED_REASONS } from '../../model/volume/policy.js';
import type { BackupPolicyInput } from '../../proto/gen/swarm/v1/BackupPolicy.js';
import type { VolumePolicyInput } from '../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import type { VolumeConfig } from '../schema/stack.js';
import { expandOnLoss, type BackupConfig } from '../schema/volume-policy.js';
import { getClusterVolumeName } from './mounts.js';
import { findRunOnceServices } from './runs-once.js';

/** `key`: the service's key in the stack file. */
export function convertVolumePolicies(key: string, project: Project, stack: string): VolumePolicyInput[] {
  const policies = new Map<string, VolumePolicyInput>();
  for (const volumeKey of listVolumeKeys(project.services[key] ?? {}).sort()) {
    const { 'x-on-loss': onLoss, 'x-backup': backup, 'x-shared': isShared } = project.volumes[volumeKey] ?? {};
    const { action: on_loss, after = 0, max_age = 0 } = expandOnLoss(onLoss);
    const standby =
      project.volumes[volumeKey]?.['x-standby'] === true && listLongRunningUsers(volumeKey, project).includes(key);
    if (!on_loss && !backup && isShared === undefined && !standby) continue;
    const source = getClusterVolumeName(volumeKey, project, stack);
    /** The service in whose task the backup's commands run. */
    const commandService =
      backup && hasBackupCommands(backup)
        ? (backup.service ?? listLongRunningUsers(volumeKey, project)[0] ?? key)
        : key;
    policies.set(source, {
      source,
      on_loss: on_loss ?? 'inherit',
      restore_after: after,
      restore_max_age: max_age,
      backup: backup ? convertBackup(backup, commandService === key ? '' : `${stack}_${commandService}`) : null,
      shared_by_tasks: isShared === true,
      separate_copies: isShared === false,
      standby,
    });
  }
  return [...policies.values()];
}

export const listVolumeKeys = ({ volumes = [] }: ServiceConfig): string[] =>
  volumes.flatMap(({ type, source }) => (type === 'volume' && source !== undefined ? [source] : []));

/**
 * Whether the backup runs commands in a task: because its method (such as a database dump) does, or because it has
 * `before` or `after` hooks.
 */
export const hasBackupCommands = (backup: BackupConfig): boolean =>
  getBackupMethod(backup).runsInTask ?? (backup.before ?? backup.after) !== undefined;

/**
 * Returns the keys of the services that mount the volume and keep running, so that a backup command can run in their
 * tasks.
 */
export function listLongRunningUsers(volumeKey: string, project: Project): string[] {
  const runOnceKeys = findRunOnceServices(project);
  return Object.entries(project.services).flatMap(([key, service]) => {
    const runsToCompletion = runOnceKeys.has(key) || service.deploy?.mode?.endsWith('-job');
    return !runsToCompletion && listVolumeKeys(service).includes(volumeKey) ? [key] : [];
  });
}

/**
 * Returns why the cluster cannot track which node has the volume's data, as backups and standbys require. Returns
 * undefined if it can, which takes a local volume with a name that does not change with each task.
 */
export function explainUntrackedVolume({ name = '', driver = 'local', driver_opts }: VolumeConfig): string | undefined {
  if (driver !== 'local' || driver_opts) return UNTRACKED_REASONS.driver;
  return resolveNodeIndependentVolumeName(name, buildFirstSlotTask(makeServiceSpec({}))) === undefined
    ? UNTRACKED_REASONS.name
    : undefined;
}

/**
 * Converts an `x-backup`, with the defaults of its `method` (how the data is saved, such as by a database dump).
 * `service`: where the backup's commands run, or "" for the service that gets this policy.
 */
function convertBackup(backup: BackupConfig, service: string): BackupPolicyInput {
  const { defaults } = getBackupMethod(backup);
  const { to = '', schedule = defaults?.schedule ?? '', keep = defaults?.keep ?? null, method = 'unset' } = backup;
  const { max_pause = 0, max_freeze = 0, max_log_size = 0, timeout = 0, test_schedule = '', test_query = '' } = backup;
  return {
    target: to,
    schedule,
    keep,
    method,
    service,
    dump: toArgv(backup.dump),
    load: toArgv(backup.load),
    load_offline: backup.load_offline ?? false,
    same_dump: backup.same_dump ?? false,
    ready: toArgv(backup.ready),
    before: toArgv(backup.before),
    after: toArgv(backup.after),
    max_pause,
    max_freeze,
    max_log_size,
    timeout,
    test_schedule,
    test_query,
  };
}

export const toArgv = (command: string | string[] = []): string[] =>
  typeof command === 'string' ? ['sh', '-c', command] : command;
