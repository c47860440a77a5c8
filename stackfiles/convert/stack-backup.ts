/**
 * Applies the top-level `x-backup` of a stack file to services and volumes. It backs up the whole stack as of one
 * moment, and each such backup is called a backup set. For volumes that get no policy here, the managers choose the
 * method `stop`, which pauses their tasks. The method `postgres` makes base backups and archives the WAL.
 */
import { getSetRetention } from '../../model/stack/backup.js';
import { makeBackupRetention } from '../../proto/blank.js';
import type { StackBackupPolicyInput } from '../../proto/gen/swarm/v1/StackBackupPolicy.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { getClusterVolumeName } from './mounts.js';
import { findPostgresVolumes } from './postgres-volumes.js';
import { listVolumeKeys } from './volume-policies.js';

/** An empty schedule means never. */
const normalizeSchedule = (schedule: string): string => (schedule.trim().toLowerCase() === '@never' ? '' : schedule);

export function convertStackBackup(
  service: ServiceConfig,
  project: Project,
  stack: string,
): StackBackupPolicyInput | null {
  if (!project.backup) return null;
  const { to = '', schedule = '@daily', test_schedule = '', keep = null, max_pause = 0, timeout = 0 } = project.backup;
  const optedOut = listVolumeKeys(service).filter((key) => project.volumes[key]?.['x-backup'] === false);
  return {
    target: to,
    schedule: normalizeSchedule(schedule),
    keep,
    max_pause,
    timeout,
    test_schedule: normalizeSchedule(test_schedule),
    excluded: [...new Set(optedOut.map((key) => getClusterVolumeName(key, project, stack)))].sort(),
  };
}

/**
 * Fills the volumes' own backup policies with the stack's defaults, and gives PostgreSQL's data volumes the method
 * `postgres`. The policies have no schedule by default, since these backups are made with the stack's backup sets.
 */
export function withStackDefaults(project: Project): Project {
  if (!project.backup) return project;
  const { to = '', keep, timeout = 0 } = project.backup;
  const defaults = {
    to,
    schedule: '',
    keep: getSetRetention({ keep: keep ? makeBackupRetention(keep) : null }),
    timeout,
  };
  const databases = findPostgresVolumes(project);
  const volumes = Object.entries(project.volumes).map(([key, volume]) => {
    const service = databases.get(key);
    const policy = volume['x-backup'] ?? (service !== undefined && { method: 'postgres' as const, service });
    return [key, policy ? { ...volume, 'x-backup': { ...defaults, ...policy } } : volume] as const;
  });
  return { ...project, volumes: Object.fromEntries(volumes) };
}

/** Returns the names of the volumes that get the method `postgres` although the files do not ask for it. */
export const listInferredBackupVolumes = (project: Project, stack: string): string[] =>
  [...findPostgresVolumes(project).keys()]
    .filter((key) => project.volumes[key]?.['x-backup'] === undefined)
    .map((key) => getClusterVolumeName(key, project, stack));
