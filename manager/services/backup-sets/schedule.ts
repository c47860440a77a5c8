/**
 * Decides when a stack's scheduled backup and restore test are due, and when its `StackBackup` record is deleted. Pure.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { rehearsalOf, stackPolicyOf } from '../../../model/stack/backup.js';
import { stackAdmits } from '../../../model/volume/arbiter.js';
import type { StackBackup, StackBackupPolicy } from '../../../proto/types.js';
import { clusterIdOf } from '../../data/backups/repository.js';
import { LOOK_SOON, retryAt, nextRunAt, waitFor } from '../../data/backups/schedule.js';
import type { Context } from '../../rules/tasks/plan.js';
import type { StoreChange } from '../../store/types.js';
import { beginning, recordOf, withStatus, written } from './record.js';

export interface ScheduleDecision {
  changes?: StoreChange[];
  /** Decide again after this delay, even if no event occurs. */
  wait?: Millis | undefined;
}

export function followSchedules(context: Context, stack: string): ScheduleDecision {
  const { view, now } = context;
  const services = [...view.services.byStack(stack)];
  const policy = stackPolicyOf(services);
  const record = view.stackBackups.get(stack);
  if (!record) return policy ? { changes: [written(view, recordOf(view, stack))] } : {};
  if (!stackAdmits(record, 'scheduled backup')) return {};
  if (!policy) {
    const until = parseTime(record.history.at(-1)?.ended_at ?? '') + limits.set_result_kept_ms;
    return until > now
      ? { wait: waitFor(until, now) }
      : { changes: [{ action: 'remove', kind: 'stack_backup', object: record }] };
  }
  // The data of a stopped stack does not change, so its backup stays due until the stack is started.
  const backup = services.every(({ stopped }) => stopped) ? {} : followBackups(context, record, policy);
  const test = backup.changes ? backup : followTests(context, record, policy);
  const wait = Math.min(backup.wait ?? Infinity, test.wait ?? Infinity);
  return { ...test, wait: wait === Infinity ? undefined : wait };
}

function followBackups(
  { view, now, newId }: Context,
  record: StackBackup,
  policy: StackBackupPolicy,
): ScheduleDecision {
  if (policy.schedule === '') return {};
  const runAt = nextRunAt(policy.schedule, record.status.last_turn, now);
  const handled = withStatus(record, { last_turn: rfc3339(now) });
  if (runAt === undefined) return { changes: [written(view, handled)] };
  const due = Math.min(runAt, retryAt(record.history, record.status, policy, now));
  if (due > now) return { wait: waitFor(due, now) };
  const input = { id: newId(), kind: 'backup', automatic: true } as const;
  return { changes: beginning({ view, now }, runAt <= now ? handled : record, 'scheduled backup', input) };
}

/** The first test runs right after the first successful backup. */
function followTests({ view, now, newId }: Context, record: StackBackup, policy: StackBackupPolicy): ScheduleDecision {
  const { test_turn, untested_since, last_good_at } = record.status;
  if (policy.test_schedule === '' || last_good_at === '') return {};
  const runAt = nextRunAt(policy.test_schedule, test_turn, now) ?? now;
  if (runAt > now) return { wait: waitFor(runAt, now) };
  const copy = recordOf(view, rehearsalOf(record.id));
  if (!stackAdmits(copy, 'scheduled test')) return { wait: LOOK_SOON };
  const set = { stack: record.id, target: policy.target, cluster_id: clusterIdOf(view) };
  const handled = withStatus(record, { test_turn: rfc3339(now), untested_since: untested_since || rfc3339(now) });
  const input = { id: newId(), kind: 'test', automatic: true, set } as const;
  return { changes: [written(view, handled), ...beginning({ view, now }, copy, 'scheduled test', input)] };
}
