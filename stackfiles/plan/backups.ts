/** Describes, for the plan of a deploy, which of the stack's data is backed up and which is not. Pure. */
import { millisToNanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { findQuorumGroup } from '../../model/disruption/members.js';
import { listStackData, describeMissingBackups, type StackDataLocation } from '../../model/stack/backup-coverage.js';
import { isInCheckout, type ProjectLocation } from '../../model/stack/folder-coverage.js';
import { isBuiltIn } from '../../model/volume/built-in.js';
import { explainFreezeRisk } from '../../model/volume/freeze-tolerance.js';
import { isFrequentSchedule } from '../../model/volume/frequent-schedule.js';
import { selectBackupCompanions } from '../../model/volume/companion-policies.js';
import { describeFreezeForecast, getMaxFreeze, getSharedMaxFreeze } from '../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../model/volume/methods/table.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { Cluster, Service, ServiceSpec, Volume } from '../../proto/types.js';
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
  files?: ProjectLocation,
  cluster?: Cluster,
): { notes: string[]; warnings: Warning[] } {
  if (restores !== undefined) return { notes: [], warnings: [] };
  const plannedSpecByName = new Map(
    operations.flatMap((item) => (item.kind === 'service' ? [[item.name, item.spec] as const] : [])),
  );
  const plannedSpecs = [...plannedSpecByName.values()].flatMap((spec) => spec ?? []);
  const unplanned = existing.map(({ spec }) => spec).filter(({ name }) => !plannedSpecByName.has(name));
  const isInProject = (owner: string, path: string): boolean => owner === stack && isInCheckout(files, path);
  // Default backups are no news in a plan, and `swarm status` names what they leave out.
  const data = listStackData([...unplanned, ...plannedSpecs], volumes, cluster, isInProject).filter(
    (item) => item.stack === stack && !isBuiltIn(item.policy),
  );
  /** `Infinity` is the maximum number of names to list. */
  const missingBackupLines = describeMissingBackups(data, Infinity);
  const policy = plannedSpecs[0]?.stack_backup;
  const freezeNotes = describeFreezes(data, volumes);
  const refusals = listFreezeRefusals(data, plannedSpecs);
  const refusalWarnings = refusals.map(({ warning }) => warning);
  const momentNotes = describeSeparateMoments(data, plannedSpecs);
  if (!policy) return { notes: [...freezeNotes, ...momentNotes, ...missingBackupLines], warnings: refusalWarnings };
  const covered = data.filter((item) => !refusals.some(({ location }) => location === item));
  const coveredByMethod = [...Map.groupBy(covered, (item) => item.policy?.method)].flatMap(([method, items]) =>
    method === undefined ? [] : `${items.map(({ name }) => name).join(', ')} by the method ${method}`,
  );
  /** "Project files" are the local files that a deploy has uploaded for bind mounts. */
  const coverage = [...coveredByMethod, 'services, secrets, configs, project files and built images'].join('; ');
  return {
    notes: [
      `backups to ${policy.target} (${policy.schedule || 'on request'}) cover ${coverage}`,
      ...freezeNotes,
      ...momentNotes,
      ...describeFrequentBaseBackups(data, policy.schedule),
    ],
    warnings: [...refusalWarnings, ...missingBackupLines.map((line) => createWarning('data_outside_backup', line))],
  };
}

const writesTo = ({ task_template }: ServiceSpec, { source }: StackDataLocation): boolean =>
  task_template.container_spec.mounts.some((mount) => mount.source === source && !mount.read_only);

/** Returns the data that nodes will refuse to freeze. A health check that only the image has is not known here. */
function listFreezeRefusals(
  data: readonly StackDataLocation[],
  specs: readonly ServiceSpec[],
): { location: StackDataLocation; warning: Warning }[] {
  return data.flatMap((location) => {
    const { policy, name } = location;
    if (!policy || !getBackupMethod(policy).freezesTasks) return [];
    return specs
      .filter((spec) => writesTo(spec, location))
      .flatMap((spec) => {
        const { container_spec, ready } = spec.task_template;
        // A member of a quorum group is frozen for a shorter time.
        const maxFreeze = Math.min(getMaxFreeze(policy), findQuorumGroup(spec) ? limits.freeze_member_ms : Infinity);
        const risk = explainFreezeRisk({ health: container_spec.healthcheck, ready }, maxFreeze);
        if (risk === undefined) return [];
        return {
          location,
          warning: createWarning(
            'freeze_refused',
            `${name} will get no backup, since ${spec.name} cannot be frozen: ${risk}`,
          ),
        };
      });
  });
}

/** Names the volumes of a service whose own schedules back them up apart from the others. */
function describeSeparateMoments(data: readonly StackDataLocation[], specs: readonly ServiceSpec[]): string[] {
  return specs.flatMap((spec) => {
    const own = data.filter((item) => item.policy && item.policy.method !== 'postgres' && writesTo(spec, item));
    const isApart = (item: StackDataLocation): boolean => {
      const others = own.filter((other) => other !== item);
      const joint = selectBackupCompanions(item, others, ({ policy }) => policy);
      return item.policy?.schedule !== '' && joint.length < others.length;
    };
    if (!own.some(isApart)) return [];
    return (
      `${own.map(({ name }) => name).join(', ')} of ${spec.name} are backed up at different moments, so rows may lack their files after a restore. ` +
      'To back them up together, give them the same schedule, or the method freeze'
    );
  });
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
