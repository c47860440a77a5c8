/** What the top-level `x-backup` gives to services and volumes. The managers choose `stop` for all other volumes. */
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

/** Completes the volumes' own policies, and gives one to the data of PostgreSQL. Their backups are made with the sets. */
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

export const inferredBackups = (project: Project, stack: string): string[] =>
  [...postgresVolumes(project).keys()]
    .filter((key) => project.volumes[key]?.['x-backup'] === undefined)
    .map((key) => volumeName(key, project, stack));
