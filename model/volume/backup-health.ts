/**
 * Finds problems with the backups of a volume, or of the managers' state, that need a user's attention. A suspect
 * backup is empty or much smaller than the last good one. For PostgreSQL, `archive` is the state of the continuous
 * archiving of its WAL. A chain is one unbroken history in that archive, and can only be restored once it has a base
 * backup.
 */
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { ArchiveStatus, BackupSkip, BackupStatus, BackupTarget, Volume } from '../../proto/types.js';
import { computeNextScheduledTime } from '../service/schedule.js';
import { getBackupActivity, type BackupActivity } from './activity.js';
import { isBuiltIn } from './built-in.js';
import { isReturnedTrueCopy } from './copies.js';
import { isFrequentSchedule } from './frequent-schedule.js';
import { findRestoreTestProblem, type RestoreTestProblem } from './restore-tests.js';
import { truncateToSecond } from './spans.js';
import { formatSuspectBackupAdvice, describeSuspectBackup } from './suspect.js';
import { formatVolumeSetting } from '../service/label-settings.js';

export interface BackupProblem {
  kind:
    | 'failed'
    | 'removed'
    | 'overdue'
    | 'suspect'
    | 'partial'
    | 'damaged'
    | 'not restored'
    | 'half restored'
    | 'log not stored'
    | 'gap'
    | 'no base'
    | 'replaced'
    | RestoreTestProblem['kind'];
  /** The description for users. */
  text: string;
  /** The commands that resolve the problem, as sentences, unless `text` makes that obvious. */
  advice?: string;
  /** The cause, if it quotes no program's output, so that an alert may include it. */
  publicCause?: string;
  /** The next backups may still solve it in time, so it is no reason for an alert yet. */
  isTransient?: true;
}

/**
 * A volume that no service uses does not change, so it has no backup problems. `ref` is how users name the volume in
 * commands. A restore test is a trial restore that proves the backups usable. `restore_failure` says why the volume of
 * a lost node was not restored automatically.
 */
export function listVolumeBackupProblems(volume: Volume, now: Millis, ref = volume.id): BackupProblem[] {
  const { policy, in_use, has_data, backup_status: status } = volume;
  if (!in_use) return [];
  const timing = { schedule: has_data ? (policy.backup?.schedule ?? '') : '', activity: getBackupActivity(volume) };
  const skip = isBuiltIn(policy.backup) ? status.skip : null;
  const problems = skip
    ? listSkipProblems(skip, volume, now)
    : policy.backup
      ? listBackupStatusProblems(status, timing, now)
      : [];
  // A suspect backup that is part of the backup of a whole stack is reported for the stack.
  if (policy.backup && status.suspect && !volume.history.findLast(({ suspect }) => suspect)?.stack) {
    const text = `the last backup is suspect: ${describeSuspectBackup(status)}`;
    problems.push({ kind: 'suspect', text, advice: formatSuspectBackupAdvice(status, ref) });
  }
  if (status.archive) problems.push(...listArchiveProblems(status.archive), ...listChainProblems(status.archive, ref));
  const restoreTestProblem = findRestoreTestProblem(volume, now);
  if (restoreTestProblem)
    problems.push({
      ...restoreTestProblem,
      advice: `Use "swarm volume restore --test ${shellQuote(ref)}" to test it again`,
    });
  // If the lost host has joined again, the advice on the split leads to its data, and a restore would give that up.
  const hasReturned = volume.copies.some((copy) => isReturnedTrueCopy(volume, copy));
  return status.restore_failure === '' || hasReturned ? problems : [toRestoreProblem(status, ref), ...problems];
}

/** A skip is tried again soon, so only one that lasts raises an alert. A backup that was removed does so at once. */
function listSkipProblems(
  { had_backup, since, message }: BackupSkip,
  { name, backup_status: status, stacks: [stack = ''] }: Volume,
  now: Millis,
): BackupProblem[] {
  const isRemoved = had_backup && status.last_good_at === '';
  const isTransient = !isRemoved && now < parseTime(since) + limits.default_backup_grace_ms;
  const advice = `Remove the cause, and use "swarm stack backup ${shellQuote(stack)}". If the data needs no backup, set ${formatVolumeSetting('x-backup', 'false', name)}`;
  return [
    {
      kind: isRemoved ? 'removed' : 'failed',
      text: message,
      advice,
      ...(isTransient && { isTransient }),
    },
  ];
}

function toRestoreProblem({ restore_failure: cause, is_too_old }: BackupStatus, ref: string): BackupProblem {
  const problem = { kind: 'not restored', text: `its node is lost, and it was not restored: ${cause}` } as const;
  if (!is_too_old) return problem;
  const advice = `Bring the node back. To give up the later writes, raise or remove "max_age" and deploy, or use "swarm volume restore ${shellQuote(ref)}"`;
  return { ...problem, publicCause: cause, advice };
}

function listArchiveProblems({ failure, stored_until: until, gap_since: gapSince }: ArchiveStatus): BackupProblem[] {
  const problems: BackupProblem[] = [];
  const since = until === '' ? '' : ` since ${until.replace(/\.\d+/, '')}`;
  if (failure !== '')
    problems.push({ kind: 'log not stored', text: `its WAL has not been archived${since}: ${failure}` });
  if (gapSince !== '')
    problems.push({
      kind: 'gap',
      text: `its WAL archive has a gap: what was written after ${gapSince.replace(/\.\d+/, '')} cannot be restored until a new base backup has ended`,
    });
  return problems;
}

/**
 * `replaced_at` is when a different database was first seen in the volume. `began_because` says why the previous chain
 * has ended, and is empty for the first chain.
 */
function listChainProblems(archive: ArchiveStatus, ref: string): BackupProblem[] {
  const { has_base, began_because: previousChainEnd, gap_since, replaced_at: replacedAt } = archive;
  const name = shellQuote(ref);
  const problems: BackupProblem[] = [];
  if (replacedAt !== '')
    problems.push({
      kind: 'replaced',
      text: `since ${truncateToSecond(replacedAt)}, it has a different database. PostgreSQL's image creates an empty one when it does not find its data`,
      advice: `If you have changed its image, mount or PGDATA by mistake, undo that first. If the data is still missing, use "swarm volume restore --at ${replacedAt} --allow-partial ${name}", which sets aside all that was written to the new database. If the new one is right, use "swarm volume backup --accept ${name}"`,
    });
  if (!has_base && previousChainEnd !== '' && gap_since === '')
    problems.push({
      kind: 'no base',
      text: `${previousChainEnd}, so new commits cannot be restored until the next base backup has ended`,
      advice: 'Nothing, if the database runs: the base backup starts by itself. "swarm volume backups" shows it',
    });
  return problems;
}

export function listManagersBackupProblems({ spec, managers_status }: BackupTarget, now: Millis): BackupProblem[] {
  const { managers_schedule: schedule } = spec;
  return schedule === ''
    ? []
    : listBackupStatusProblems(managers_status, { schedule, activity: { kind: 'idle' } }, now);
}

interface BackupTiming {
  /** If it is "", no backup is overdue. */
  schedule: string;
  activity: BackupActivity;
}

/** Returns the problems that any kind of backup can have. */
export function listBackupStatusProblems(status: BackupStatus, timing: BackupTiming, now: Millis): BackupProblem[] {
  const { damage } = status;
  const damageProblems: BackupProblem[] =
    damage === '' ? [] : [{ kind: 'damaged', text: `the repository is damaged: ${damage}` }];
  return [...listFreshnessProblems(status, timing, now), ...damageProblems];
}

function listFreshnessProblems(
  status: BackupStatus,
  { schedule, activity }: BackupTiming,
  now: Millis,
): BackupProblem[] {
  const since = status.suspect?.began_at ?? (status.last_good_at || status.last_turn);
  const due = schedule === '' || since === '' ? Infinity : computeNextScheduledTime(schedule, parseTime(since));
  if (status.failure === '' && now <= due) return [];
  // The first backup takes long, and its failure usually means a wrong setting, so it is never treated as frequent.
  const isFrequent = status.last_good_at !== '' && isFrequentSchedule(schedule, parseTime(since));
  if (status.failure !== '') {
    const isTransient = isFrequent && now <= due + limits.backup_frequent_ms;
    return [
      { kind: 'failed', text: `the last backup has failed: ${status.failure}`, ...(isTransient && { isTransient }) },
    ];
  }
  // After a round that was given up, the next attempt must not end the alert merely by running.
  if (now <= computeOverdueTime(due, status.given_up === '' ? activity : { kind: 'idle' }, isFrequent)) return [];
  const cause = status.given_up && `: ${status.given_up}`;
  return [{ kind: 'overdue', text: `the backup that was due at ${formatRfc3339(due)} has not been made${cause}` }];
}

function computeOverdueTime(due: Millis, activity: BackupActivity, isFrequent: boolean): Millis {
  if (activity.kind === 'running')
    return isFrequent ? Math.max(due, activity.since) + limits.backup_frequent_ms : Infinity;
  return due + (isFrequent && activity.kind === 'idle' ? limits.backup_frequent_ms : limits.backup_overdue_ms);
}
