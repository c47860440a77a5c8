/**
 * Finds problems with the backups of a stack that need a user's attention. A backup of a whole stack is called a backup
 * set. It is "suspect" if its data has shrunk so much that it does not count as a good backup. A "test" restores a
 * backup set only to check that it is usable. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Cluster, Service, StackBackup, StackOperation, Task } from '../../proto/types.js';
import { getBackupActivity } from '../volume/activity.js';
import { listBackupStatusProblems, type BackupProblem } from '../volume/backup-health.js';
import { isBuiltIn } from '../volume/built-in.js';
import { isSetReachable, type HeldRepositoryView } from '../volume/held.js';
import { truncateToSecond } from '../volume/spans.js';
import { formatSuspectStackBackupAdvice } from './operation-text.js';
import { explainMissingVolumes, formatMissingVolumes, formatPartialSetAdvice } from './partial-set.js';
import { findStackBackupPolicy } from './backup.js';

/**
 * `services` are the stack's services. A stopped stack does not change, so its backups are never overdue. Backups are
 * also not overdue during a restore. `id` is the stack's name.
 */
export function listStackBackupProblems(
  record: StackBackup,
  services: readonly Service[],
  now: Millis,
  cluster: Cluster | undefined,
): BackupProblem[] {
  const { id, created_at, unsaved_since, status, history, partial_set: partial } = record;
  const policy = findStackBackupPolicy(services, cluster);
  if (!policy) return [];
  // A skip is a risk, or a problem of its volume.
  if (isBuiltIn(policy) && (status.skip || status.last_turn === '')) return [];
  const stack = shellQuote(id);
  const activity = getBackupActivity(record);
  const isScheduleActive = activity.kind !== 'blocked' && !services.every(({ stopped }) => stopped);
  const timing = { schedule: isScheduleActive ? policy.schedule : '', activity };
  // A partial set is a problem of its own, and shows that the schedule is kept.
  const freshness = partial ? { ...status, last_good_at: partial.time } : status;
  const isNew = isBuiltIn(policy) && now < parseTime(unsaved_since || created_at) + limits.default_backup_grace_ms;
  const found = listBackupStatusProblems(freshness, timing, now);
  // Each turn counts anew, so sets that never end, or always give way, are not overdue by the schedule.
  const lacksFirstSet = isBuiltIn(policy) && unsaved_since !== '' && freshness.last_good_at === '' && !status.suspect;
  if (lacksFirstSet && !isNew && found.length === 0) {
    const cause = history.findLast(({ kind }) => kind === 'backup')?.message;
    const text = `its data has had no backup since ${truncateToSecond(unsaved_since)}`;
    found.push({ kind: 'overdue', text: cause ? `${text}. The last attempt has ended: ${cause}` : text });
  }
  const problems: BackupProblem[] = found.map((problem) => ({
    ...problem,
    ...(isNew && { isTransient: true }),
    advice: `Remove the cause, and use "swarm stack backup ${stack}"`,
  }));
  if (partial && !(partial.missing_volumes.length > 0 && partial.missing_volumes.every(({ is_skipped }) => is_skipped)))
    problems.push({
      kind: 'partial',
      text: `the last backup set is partial: ${explainMissingVolumes(partial).join('. ')}`,
      publicCause: `it lacks ${formatMissingVolumes(partial)}`,
      advice: formatPartialSetAdvice(id),
    });
  // Nobody has asked for default backups, so what they cannot have is a risk, and no problem.
  const last = history.findLast(({ kind, state }) => kind === 'backup' && state === 'succeeded')?.set;
  if (!partial && last?.uncovered.length && !isBuiltIn(last) && !isBuiltIn(policy))
    problems.push({
      kind: 'partial',
      text: `the last backup set is partial: ${explainMissingVolumes(last).join('. ')}`,
      publicCause: `it lacks ${formatMissingVolumes(last)}`,
      advice: formatPartialSetAdvice(id),
    });
  if (status.suspect) {
    const reason =
      history.findLast(({ kind, set }) => kind === 'backup' && set.suspect)?.warnings[0] ?? 'its data has shrunk';
    problems.push({
      kind: 'suspect',
      text: `the last backup set is suspect: ${reason}`,
      advice: formatSuspectStackBackupAdvice(id),
    });
  }
  const advice = `Use "swarm stack restore --test ${stack}" to test it again`;
  if (status.test_failure !== '')
    problems.push({ kind: 'test failed', text: `the test of its restore has failed: ${status.test_failure}`, advice });
  else if (policy.test_schedule !== '' && now > parseTime(status.untested_since) + limits.restore_test_overdue_ms)
    problems.push({
      kind: 'test overdue',
      text: `the test that began at ${truncateToSecond(status.untested_since)} has not passed`,
      advice,
    });
  return problems;
}

interface TaskIndex {
  byService(serviceId: string): Iterable<Task>;
}

/** A restore stops all services before it replaces their data. A user who has started one since has accepted that data. */
export function findUnfinishedRestore(
  { operation, history }: StackBackup,
  services: readonly Service[],
  tasks: TaskIndex,
): StackOperation | undefined {
  const last = history.findLast(({ kind, phase }) => kind === 'restore' && ['replacing', 'starting'].includes(phase));
  if (last?.phase !== 'replacing' || operation?.kind === 'restore' || services.length === 0) return undefined;
  const wasStarted = (service: Service): boolean =>
    !service.stopped || [...tasks.byService(service.id)].some(({ created_at }) => created_at > last.ended_at);
  return services.some(wasStarted) ? undefined : last;
}

export function listUnfinishedRestoreProblems(
  record: StackBackup,
  services: readonly Service[],
  view: HeldRepositoryView & { tasks: TaskIndex },
): BackupProblem[] {
  const last = findUnfinishedRestore(record, services, view.tasks);
  if (!last) return [];
  const stack = shellQuote(record.id);
  const retry = isSetReachable(view, last.set)
    ? `Remove the cause, and use "swarm stack restore --set ${last.set.id} ${stack}"`
    : `A node with backups of the set ${last.set.id} is away. Bring it back, or restore another set of "swarm stack backups ${stack}"`;
  const advice = `${retry}. To go on with the data as it is, use "swarm stack start ${stack}"`;
  return [{ kind: 'half restored', text: last.message, advice }];
}
