/**
 * Applies the top-level `x-backup`, which backs up the whole stack as backup sets, to services and volumes. For volumes
 * that get no policy here, the managers choose the method `stop`.
 */
import { setsToKeep } from '../../model/stack/backup.js';
import { makeBackupRetention } from '../../proto/blank.js';
import type { StackBackupPolicyInput } from '../../proto/gen/swarm/v1/StackBackupPolicy.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { volumeName } from './mounts.js';
import { postgresVolumes } from './postgres-volumes.js';
import { volumeKeysOf } from './volume-policies.js';

const unlessNever = (schedule: string): string => (schedule.trim().toLowerCase() === '@never' ? '' : schedule);

export function convertStackBackup(
  service: ServiceConfig,
  project: Project,
  stack: string,
): StackBackupPolicyInput | null {
  if (!project.backup) return null;
  const { to = '', schedule = '@daily', test_schedule = '', keep = null, max_pause = 0, timeout = 0 } = project.backup;
  const optedOut = volumeKeysOf(service).filter((key) => project.volumes[key]?.['x-backup'] === false);
  return {
    target: to,
    schedule: unlessNever(schedule),
    keep,
    max_pause,
    timeout,
    test_schedule: unlessNever(test_schedule),
    excluded: [...new Set(optedOut.map((key) => volumeName(key, project, stack)))].sort(),
  };
}

/**
 * Fills the volumes' own backup policies with the stack's defaults, and gives PostgreSQL's data volumes the method
 * `postgres`. The policies have no schedule by default, since these backups are made with the stack's backup sets.
 */
export function withStackDefaults(project: Project): Project {
  if (!project.backup) return project;
  const { to = '', keep, timeout = 0 } = project.backup;
  const defaults = { to, schedule: '', keep: setsToKeep({ keep: keep ? makeBackupRetention(keep) : null }), timeout };
  const databases = postgresVolumes(project);
  const volumes = Object.entries(project.volumes).map(([key, volume]) => {
    const service = databases.get(key);
    const own = volume['x-backup'] ?? (service !== undefined && { method: 'postgres' as const, service });
    return [key, own ? { ...volume, 'x-backup': { ...defaults, ...own } } : volume] as const;
  });
  return { ...project, volumes: Object.fromEntries(volumes) };
}

/** Returns the names of the volumes that get the method `postgres` although the files do not ask for it. */
export const inferredBackups = (project: Project, stack: string): string[] =>
  [...postgresVolumes(project).keys()]
    .filter((key) => project.volumes[key]?.['x-backup'] === undefined)
    .map((key) => volumeName(key, project, stack));
