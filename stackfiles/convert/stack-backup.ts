/**
 * Applies the top-level `x-backup` of the loaded stack files (the `Project`) to their services and volumes. That key
 * turns on backups of the whole stack as of one point in time, which are called backup sets.
 *
 * A volume can have its own `x-backup` with a backup method, or `false` to be left out. PostgreSQL's data volumes get
 * the method `postgres` here, which makes base backups and archives the WAL. Other volumes get no method in this file.
 * The managers later back them up with the stack's method.
 */
import { getBackupSetRetention } from '../../model/stack/backup.js';
import { makeBackupRetention } from '../../proto/blank.js';
import type { StackBackupPolicyInput } from '../../proto/gen/swarm/v1/StackBackupPolicy.js';
import type { BackupOptOut } from '../../proto/types.js';
import type { Project } from '../project.js';
import { isNo } from '../schema/read.js';
import type { ServiceConfig } from '../schema/service.js';
import type { BackupConfig } from '../schema/volume-policy.js';
import { getClusterVolumeName } from './mounts.js';
import { findPostgresVolumes } from './postgres-volumes.js';
import { listVolumeKeys } from './volume-policies.js';

/** Converts "@never" to "", which is how the managers store it. */
const normalizeSchedule = (schedule: string): string => (schedule.trim().toLowerCase() === '@never' ? '' : schedule);

export function convertStackBackup(
  service: ServiceConfig,
  project: Project,
  stack: string,
): StackBackupPolicyInput | null {
  if (!project.backup) return null;
  const { to = '', schedule = '@daily', test_schedule = '', keep = null, max_pause = 0, timeout = 0 } = project.backup;
  const { method = 'unset', max_freeze = 0 } = project.backup;
  return {
    target: to,
    schedule: normalizeSchedule(schedule),
    keep,
    method,
    max_pause,
    max_freeze,
    timeout,
    test_schedule: normalizeSchedule(test_schedule),
    excluded: listOptedOutVolumes(service, project, stack),
  };
}

function listOptedOutVolumes(service: ServiceConfig, project: Project, stack: string): string[] {
  const optedOut = listVolumeKeys(service).filter((key) => project.volumes[key]?.['x-backup'] === false);
  return [...new Set(optedOut.map((key) => getClusterVolumeName(key, project, stack)))].sort();
}

/** Whether the files have `x-backup: false` at the top. A variable gives it as text. */
export function optsOutOfBackups({ extensions: { 'x-backup': value } }: Project): boolean {
  return value === false || (typeof value === 'string' && isNo(value));
}

/** Returns what the service leaves out of the default backups, or null if they cover all of it or are replaced. */
export function convertBackupOptOut(service: ServiceConfig, project: Project, stack: string): BackupOptOut | null {
  if (project.backup) return null;
  if (optsOutOfBackups(project)) return { stack: true, sources: [] };
  const sources = listOptedOutVolumes(service, project, stack);
  return sources.length > 0 ? { stack: false, sources } : null;
}

/**
 * Fills the volumes' own backup policies with the stack's defaults, and gives PostgreSQL's data volumes the method
 * `postgres`. The policies have no schedule by default, since these backups are made with the stack's backup sets. By
 * default, they are kept as long as those (`getBackupSetRetention`).
 */
export function withStackDefaults(project: Project): Project {
  if (!project.backup) return project;
  const { to = '', keep, schedule: stackSchedule = '', timeout = 0 } = project.backup;
  const stackKeep = keep ? makeBackupRetention(keep) : null;
  const withDefaults = (policy: BackupConfig): BackupConfig => ({
    to,
    schedule: '',
    keep: getBackupSetRetention({ keep: stackKeep, schedule: policy.schedule || stackSchedule }),
    timeout,
    ...policy,
  });
  const databases = findPostgresVolumes(project);
  const volumes = Object.entries(project.volumes).map(([key, volume]) => {
    const service = databases.get(key);
    const policy = volume['x-backup'] ?? (service !== undefined && { method: 'postgres' as const, service });
    return [key, policy ? { ...volume, 'x-backup': withDefaults(policy) } : volume] as const;
  });
  return { ...project, volumes: Object.fromEntries(volumes) };
}

/** Returns the names of the volumes that get the method `postgres` although the files do not ask for it. */
export const listInferredBackupVolumes = (project: Project, stack: string): string[] =>
  [...findPostgresVolumes(project).keys()]
    .filter((key) => project.volumes[key]?.['x-backup'] === undefined)
    .map((key) => getClusterVolumeName(key, project, stack));
