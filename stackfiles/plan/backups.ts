/** Describes, for the plan of a deploy, which of the stack's data is backed up and which is not. Pure. */
import { millisToNanos } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { listStackData, describeMissingBackups, type StackDataLocation } from '../../model/stack/backup-coverage.js';
import { isFrequentSchedule } from '../../model/volume/frequent-schedule.js';
import { describeFreezeForecast, getSharedMaxFreeze } from '../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../model/volume/methods/table.js';
import type { Service, Volume } from '../../proto/types.js';
import type { DeployPlan } from './operations.js';

/**
 * Lists the data that has no backup. That is normally a note. It is a warning if the stack file has a top-level
 * `x-backup`, which backs up the whole stack, since the user then expects everything to be covered. Returns nothing for
 * a rollback, whose plan has `restores` set.
 */
export function describeBackupCoverage(
  { stack, operations, restores }: DeployPlan,
  existing: readonly Service[],
  volumes: readonly Volume[],
): { notes: string[]; warnings: string[] } {
  if (restores !== undefined) return { notes: [], warnings: [] };
  const plannedSpecByName = new Map(
    operations.flatMap((item) => (item.kind === 'service' ? [[item.name, item.spec] as const] : [])),
  );
  const plannedSpecs = [...plannedSpecByName.values()].flatMap((spec) => spec ?? []);
  const unplanned = existing.map(({ spec }) => spec).filter(({ name }) => !plannedSpecByName.has(name));
  const data = listStackData([...unplanned, ...plannedSpecs], volumes).filter((item) => item.stack === stack);
  /** `Infinity` is the maximum number of names to list. */
  const missingBackupLines = describeMissingBackups(data, Infinity);
  const policy = plannedSpecs[0]?.stack_backup;
  const freezeNotes = describeFreezes(data, volumes);
  if (!policy) return { notes: [...freezeNotes, ...missingBackupLines], warnings: [] };
  const coveredByMethod = [...groupBy(data, (item) => item.policy?.method)].flatMap(([method, items]) =>
    method === undefined ? [] : `${items.map(({ name }) => name).join(', ')} by the method ${method}`,
  );
  /** "Project files" are the local files that a deploy has uploaded for bind mounts. */
  const coverage = [...coveredByMethod, 'services, secrets, configs, project files and built images'].join('; ');
  return {
    notes: [
      `backups to ${policy.target} (${policy.schedule || 'on request'}) cover ${coverage}`,
      ...freezeNotes,
      ...describeFrequentBaseBackups(data, policy.schedule),
    ],
    warnings: missingBackupLines,
  };
}

/** A set cannot share an earlier set's base backup, since that snapshot expires with its own set. */
function describeFrequentBaseBackups(data: readonly StackDataLocation[], schedule: string): string[] {
  const databases = data.filter(({ policy }) => policy?.method === 'postgres').map(({ name }) => name);
  if (databases.length === 0 || !isFrequentSchedule(schedule)) return [];
  return [
    `each backup set reads all of ${databases.join(', ')} for a new base backup, although the WAL is archived continuously. ` +
      'For a large database, give the stack a daily schedule, and the frequent one to the x-backup of the other volumes',
  ];
}

/** Says what the method `freeze` costs, with the figures of the last backups if all of the data has one. */
function describeFreezes(data: readonly StackDataLocation[], volumes: readonly Volume[]): string[] {
  const frozen = data.filter(({ policy }) => getBackupMethod(policy ?? {}).freezesTasks);
  if (frozen.length === 0) return [];
  const records = volumes.filter(({ name }) => frozen.some(({ source }) => source === name));
  // The size of a dump says little about that of the files.
  const measured = records.filter(
    ({ policy, backup_status }) => backup_status.last_bytes > 0 && !getBackupMethod(policy.backup ?? {}).runsInTask,
  );
  const isSizeKnown = frozen.every(({ source }) => measured.some(({ name }) => name === source));
  const forecast = {
    copy_bytes: isSizeKnown ? measured.reduce((sum, { backup_status }) => sum + backup_status.last_bytes, 0) : 0,
    expected_pause: Math.max(0, ...records.map(({ backup_status }) => backup_status.last_freeze)),
    max_pause: millisToNanos(getSharedMaxFreeze(frozen.flatMap(({ policy }) => policy ?? []))),
  };
  return [`for the backups of ${frozen.map(({ name }) => name).join(', ')}, ${describeFreezeForecast(forecast)}`];
}
