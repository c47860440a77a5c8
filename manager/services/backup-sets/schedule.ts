/**
 * Decides when a stack's scheduled backup and restore test are due, and when the `StackBackup` record with its backup
 * status is deleted. A restore test restores the latest backup as a temporary copy of the stack (the "rehearsal"
 * stack). That copy has a record of its own, in which the test's operation is stored. In a record's status, `last_turn`
 * is when the backup schedule last fired, and `test_turn` is the same for tests. Pure.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { PINNED_SETS_LEVEL } from '../../../model/features/levels.js';
import { formatRehearsalStackName, findDefaultBackupPolicy } from '../../../model/stack/backup.js';
import { getPinExpiry, listPins } from '../../../model/stack/pinned-sets.js';
import { getStackActivity, isDefaultBackup } from '../../../model/volume/activity.js';
import { stackAllows, type DataRequest } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import { selectDefaultSets } from '../../../model/volume/secondary-backups.js';
import type { MissingVolume } from '../../../proto/gen/swarm/v1/MissingVolume.js';
import { isSameMessage } from '../../../proto/objects.js';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import type { StackBackup, StackBackupPolicy, StackOperation } from '../../../proto/types.js';
import { getClusterId } from '../../data/backups/repository.js';
import {
  computeFirstBackupTime,
  BLOCKED_POLL_INTERVAL,
  computeBackupRetryTime,
  computeGapEnd,
  computeNextRunTime,
  computeWaitDuration,
} from '../../data/backups/schedule.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { mayBeConvertingData } from '../../rules/tasks/first-start.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import {
  findSetPolicy,
  getSourceView,
  isDefaultBackupView,
  toDefaultBackupView,
  toSourceChange,
} from '../../rules/volumes/default-backup-view.js';
import {
  allowsSecondaryBackups,
  withoutSecondarySets,
  withSecondarySets,
} from '../../rules/volumes/secondary-backups.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { listBackupSetVolumes, findSetRefusal } from './contents.js';
import {
  computeExtraSetTime,
  computeScheduleStart,
  isEverythingSkipped,
  planSkipReview,
  withStackSkip,
} from './default-schedule.js';
import {
  beginStackOperation,
  endStackOperation,
  getStackRecord,
  withBackupStatus,
  writeStackRecord,
} from './record.js';
import { canPin, pinLastSet } from './retention.js';
import { isBusyWithOwnBackup } from './secondary-sets.js';

export interface BackupScheduleDecision {
  changes?: StoreChange[];
  /** Decide again after this delay, even if no event occurs. */
  wait?: Millis | undefined;
}

export function decideSchedules(context: ReconcileContext, stack: string): BackupScheduleDecision {
  const { view } = context;
  const [record, policy] = [view.stackBackups.get(stack), findSetPolicy(view, stack)];
  const next = record && reconcileSecondarySets(context, record, policy);
  if (next) return { changes: [writeStackRecord(view, next)] };
  if (isBuiltIn(policy)) return decideDefaultSchedule(context, stack);
  const own = decideByPolicy(context, stack, policy);
  return own.changes || !record?.secondary ? own : withWait(decideDefaultSchedule(context, stack), own.wait);
}

function withWait(decision: BackupScheduleDecision, other: Millis | undefined): BackupScheduleDecision {
  const wait = Math.min(decision.wait ?? Infinity, other ?? Infinity);
  return { ...decision, wait: wait === Infinity ? undefined : wait };
}

/** Returns the record to store if its default sets have become secondary, or have ceased to be. */
function reconcileSecondarySets(
  context: ReconcileContext,
  record: StackBackup,
  policy: StackBackupPolicy | undefined,
): StackBackup | undefined {
  const { view } = context;
  const services = [...view.services.byStack(record.id)];
  const isWanted = !isBuiltIn(policy) && findDefaultBackupPolicy(services, view.cluster()) !== undefined;
  if (!record.secondary) {
    const hasData = (): boolean => computeScheduleStart(toDefaultBackupView(view), record.id) < Infinity;
    return isWanted && allowsSecondaryBackups(view) && hasData() ? withSecondarySets(record) : undefined;
  }
  // A set that still runs writes its result to `secondary`.
  if (isWanted || getStackActivity(record) === 'default backup') return undefined;
  const pins = services.length === 0 ? pinLastSet(context, selectDefaultSets(record)) : undefined;
  return withoutSecondarySets({ ...record, pins: pins ?? record.pins }, policy);
}

function decideDefaultSchedule({ view: source, ...rest }: ReconcileContext, stack: string): BackupScheduleDecision {
  const view = toDefaultBackupView(source);
  const start = computeScheduleStart(view, stack);
  const hasStarted = start <= rest.now;
  const decision = decideByPolicy({ view, ...rest }, stack, hasStarted ? findSetPolicy(view, stack) : undefined);
  const changes = (decision.changes ?? []).map((change) => toSourceChange(view, change));
  return withWait({ ...decision, changes }, hasStarted ? undefined : computeWaitDuration(start, rest.now));
}

const getScheduleRequest = (view: StoreView): DataRequest =>
  isDefaultBackupView(view) ? 'default backup' : 'scheduled backup';

/** `stackAllows` says whether the stack's current operation, if any, lets the new one begin. */
function decideByPolicy(
  context: ReconcileContext,
  stack: string,
  policy: StackBackupPolicy | undefined,
): BackupScheduleDecision {
  const { view } = context;
  const services = [...view.services.byStack(stack)];
  const record = view.stackBackups.get(stack);
  if (!record) return policy ? { changes: [writeStackRecord(view, getStackRecord(view, stack))] } : {};
  if (getStackActivity(record) === 'default backup' && !isBuiltIn(policy) && !record.secondary)
    return {
      changes: endStackOperation(context, record, { state: 'cancelled', message: 'its stack no longer needs it' }),
    };
  if (!stackAllows(record, getScheduleRequest(view))) return {};
  if (!policy) {
    const pins = services.length === 0 ? pinLastSet(context, record) : undefined;
    if (pins) return { changes: [writeStackRecord(view, { ...record, pins })] };
    // Without a turn, no default backup is overdue.
    if (record.status.last_turn !== '' || record.unsaved_since !== '')
      return {
        changes: [writeStackRecord(view, { ...withBackupStatus(record, { last_turn: '' }), unsaved_since: '' })],
      };
    return getSourceView(view).stackBackups.get(stack)?.secondary ? {} : decideExpiry(context, record);
  }
  if (isBuiltIn(policy)) return decideDefaultBackup(context, record, policy);
  // The data of a stopped stack does not change, so its backup stays due until the stack is started.
  const backup = services.every(({ stopped }) => stopped) ? {} : decideBackup(context, record, policy);
  return backup.changes ? backup : withWait(decideTest(context, record, policy), backup.wait);
}

/** The result of the last operation stays for a while. The pins then stay alone, for a later stack of this name. */
function decideExpiry({ view, now }: ReconcileContext, record: StackBackup): BackupScheduleDecision {
  const resultExpiry = parseTime(record.history.at(-1)?.ended_at ?? '') + limits.set_result_kept_ms;
  if (resultExpiry > now) return { wait: computeWaitDuration(resultExpiry, now) };
  const pins = listPins(record, now);
  const last = pins.at(-1);
  if (!last || !canPin(view)) return { changes: [{ action: 'remove', kind: 'stack_backup', object: record }] };
  const { id, version, created_at, updated_at } = record;
  const object = makeStackBackup({ id, version, created_at, updated_at, pins });
  return isSameMessage(object, record)
    ? { wait: computeWaitDuration(getPinExpiry(last), now) }
    : { changes: [writeStackRecord(view, object)] };
}

/** A stopped stack is backed up too, for the writes before its stop. Its unchanged data costs next to nothing. */
function decideDefaultBackup(
  context: ReconcileContext,
  record: StackBackup,
  policy: StackBackupPolicy,
): BackupScheduleDecision {
  const { view } = context;
  const { last_turn, last_good_at } = record.status;
  // While all data is lost or busy, each set would only fail, and raise an alert.
  const isPaused = listBackupSetVolumes(view, record.id).every(
    (volume) => isTrueCopyLost(volume, view) || isBusyWithOwnBackup(view, volume),
  );
  const turn = isPaused ? '' : last_turn || last_good_at;
  if (turn !== last_turn) return { changes: [writeStackRecord(view, withBackupStatus(record, { last_turn: turn }))] };
  const owesFirstSet = !isPaused && last_good_at === '' && getClusterLevel(view) >= PINNED_SETS_LEVEL;
  const unsaved_since = owesFirstSet ? record.unsaved_since || formatRfc3339(context.now) : '';
  if (unsaved_since !== record.unsaved_since)
    return { changes: [writeStackRecord(view, { ...record, unsaved_since })] };
  if (isPaused) return {};
  const reviews = planSkipReview(context.view, record.id, -Infinity);
  const status = withStackSkip(view, record.id, record.status);
  if (reviews.length > 0 || status !== record.status)
    return { changes: [...reviews, writeStackRecord(view, { ...record, status })] };
  return decideBackup(context, record, policy);
}

/** The sets of another target, such as the built-in one, do not count. */
function computeFirstSetTime({ history, status }: StackBackup, { target }: StackBackupPolicy): Millis {
  const own = history.filter(({ kind, set }) => kind !== 'backup' || [target, ''].includes(set.target));
  return computeFirstBackupTime(own, own.length < history.length ? { ...status, last_good_at: '' } : status);
}

function decideBackup(
  { view, now, newId }: ReconcileContext,
  record: StackBackup,
  policy: StackBackupPolicy,
): BackupScheduleDecision {
  if (policy.schedule === '') return {};
  /** Undefined if no leader has processed the schedule yet. It then counts from now. */
  const runAt = computeNextRunTime(policy.schedule, record.status.last_turn, now);
  const withFiringTimeRecorded = withBackupStatus(record, { last_turn: formatRfc3339(now) });
  if (runAt === undefined) return { changes: [writeStackRecord(view, withFiringTimeRecorded)] };
  const retryAt = computeSetRetryTime(view, record, policy, now);
  const extraAt = isBuiltIn(policy) ? computeExtraSetTime(view, record) : computeFirstSetTime(record, policy);
  const due = Math.max(Math.min(runAt, retryAt, extraAt), computeGapEnd(record.history, now));
  // No event tells this loop that a missing volume has become sound.
  const recheckAt = record.partial_set?.missing_volumes.some(({ is_skipped }) => !is_skipped)
    ? now + BLOCKED_POLL_INTERVAL
    : Infinity;
  if (due > now) return { wait: computeWaitDuration(Math.min(due, recheckAt), now) };
  if (isBuiltIn(policy) && isEverythingSkipped({ view, now }, record.id))
    return { changes: [writeStackRecord(view, withFiringTimeRecorded)] };
  const [service] = view.services.byStack(record.id);
  const stopsTasks = listBackupSetVolumes(view, record.id).some(
    ({ policy: { backup } }) => getBackupMethod(backup ?? {}).stopsTasks,
  );
  if (service && mayBeConvertingData(service, { view, now }, stopsTasks)) return { wait: BLOCKED_POLL_INTERVAL };
  const input = { id: newId(), kind: 'backup', automatic: true, set: { target: policy.target } } as const;
  return {
    changes: beginStackOperation(
      { view, now },
      runAt <= now ? withFiringTimeRecorded : record,
      getScheduleRequest(view),
      input,
    ),
  };
}

/** A partial set is retried like a failed one, but only once a volume that it lacks can be backed up. So is a default one that has given way. */
function computeSetRetryTime(view: StoreView, record: StackBackup, policy: StackBackupPolicy, now: Millis): Millis {
  const { id: stack, partial_set: partial, status } = record;
  const isSound = ({ id }: MissingVolume): boolean => {
    const volume = view.volumes.get(id);
    return !volume?.stacks.includes(stack) || !findSetRefusal(view, volume);
  };
  const retriedId = partial?.missing_volumes.some(isSound) ? partial.id : undefined;
  const hasGivenWay = (past: StackOperation): boolean =>
    isDefaultBackup(past) && past.state === 'cancelled' && !past.cancelled;
  const history = record.history.map((past) =>
    past.id === retriedId || hasGivenWay(past) ? { ...past, state: 'failed' as const } : past,
  );
  return computeBackupRetryTime(history, status, policy, now);
}

/** The first test runs right after the first successful backup. */
function decideTest(
  { view, now, newId }: ReconcileContext,
  record: StackBackup,
  policy: StackBackupPolicy,
): BackupScheduleDecision {
  const { test_turn, untested_since, last_good_at } = record.status;
  if (policy.test_schedule === '' || (last_good_at === '' && !record.partial_set)) return {};
  const runAt = computeNextRunTime(policy.test_schedule, test_turn, now) ?? now;
  if (runAt > now) return { wait: computeWaitDuration(runAt, now) };
  const copyRecord = getStackRecord(view, formatRehearsalStackName(record.id));
  if (!stackAllows(copyRecord, 'scheduled test')) return { wait: BLOCKED_POLL_INTERVAL };
  /**
   * Identifies the stack's backups that the test restores from: a "set" is one backup of a whole stack, and `target`
   * names the backup storage.
   */
  const set = { stack: record.id, target: policy.target, cluster_id: getClusterId(view) };
  const withFiringTimeRecorded = withBackupStatus(record, {
    test_turn: formatRfc3339(now),
    untested_since: untested_since || formatRfc3339(now),
  });
  const input = { id: newId(), kind: 'test', automatic: true, set } as const;
  return {
    changes: [
      writeStackRecord(view, withFiringTimeRecorded),
      ...beginStackOperation({ view, now }, copyRecord, 'scheduled test', input),
    ],
  };
}
