/**
 * Begins and ends operations (backup, restore, restore test) in a stack's `StackBackup` record, and in the records of
 * its volumes. A backup stores a backup set (`set`), which is the backup of the whole stack. A restore test restores a
 * backup set as a temporary copy of the stack. Pure: the functions return the changes to commit. A `StoreMoment` is a
 * view of the cluster store together with the current time.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { generateBase36 } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { isDefaultBackup } from '../../../model/volume/activity.js';
import { ensureStackAllows, buildPreemptedResult, type DataRequest } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { withPastOperation } from '../../../model/volume/secondary-backups.js';
import type { StackOperationInput } from '../../../proto/gen/swarm/v1/StackOperation.js';
import { makeStackBackup, makeStackOperation } from '../../../proto/stack-backup-objects.js';
import type { BackupStatus, StackBackup, StackOperation, Volume, VolumeOperation } from '../../../proto/types.js';
import { findActiveSkip } from '../../data/backups/built-in/skips.js';
import { getClusterId, withFailedBackup } from '../../data/backups/repository.js';
import { withOperationEnded, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { findCodeChange, listBackupSetVolumes } from './contents.js';
import { withStackSkip } from './default-schedule.js';
import { isBusyWithOwnBackup } from './secondary-sets.js';

export type StackOperationResult = Pick<StackOperation, 'state' | 'message'>;

/** The id is short, since a backup's id becomes the id of its backup set, which users type. */
export const generateOperationId = (random: Random): string => generateBase36(random, 10);

export const getStackRecord = (view: StoreView, stack: string): StackBackup =>
  view.stackBackups.get(stack) ?? makeStackBackup({ id: stack });

/** Returns the stack's own record, and those of the copies that are being restored from its backup sets. */
export const findRecordsUsingBackupSets = (view: StoreView, stack: string): StackBackup[] =>
  [...view.stackBackups.values()].filter(({ id, operation }) => id === stack || operation?.set.stack === stack);

export const writeStackRecord = (view: StoreView, object: StackBackup): StoreChange => ({
  action: view.stackBackups.get(object.id) ? 'update' : 'create',
  kind: 'stack_backup',
  object,
});

export const withBackupStatus = (record: StackBackup, status: Partial<BackupStatus>): StackBackup => ({
  ...record,
  status: { ...record.status, ...status },
});

/**
 * Begins an operation, and ends the one that is running, if any. `ensureStackAllows` throws if this kind of `request`
 * may not preempt the running operation.
 */
export function beginStackOperation(
  moment: StoreMoment,
  record: StackBackup,
  request: DataRequest,
  input: StackOperationInput,
): StoreChange[] {
  ensureStackAllows(record, request);
  const operation = makeStackOperation({ ...input, requested_at: formatRfc3339(moment.now) });
  return record.operation
    ? endStackOperation(moment, record, buildPreemptedResult(request), operation)
    : [writeStackRecord(moment.view, { ...record, operation })];
}

/** Returns the volumes whose part of the stack's operation has not ended yet. */
export const listBusyVolumes = (view: StoreView, { id, volumes }: StackOperation): Volume[] =>
  volumes.flatMap((volume) => view.volumes.get(volume.id) ?? []).filter(({ operation }) => operation?.id === id);

export const cancelVolumeOperations = (
  { view, now }: StoreMoment,
  operation: StackOperation,
  message: string,
): StoreChange[] =>
  listBusyVolumes(view, operation).map((volume) =>
    buildVolumeUpdate(withOperationEnded(volume, { state: 'cancelled', message }, now)),
  );

/** Drops the data that only the running operation needs. Its service specifications may contain passwords. */
export const withoutWorkingData = (operation: StackOperation): StackOperation => ({
  ...operation,
  volumes: [],
  services: [],
  kept_sets: [],
  variables: null,
  progress: null,
});

/** Ends the record's operation, and cancels the operations of its volumes. */
export function endStackOperation(
  moment: StoreMoment,
  record: StackBackup,
  result: StackOperationResult,
  next: StackOperation | null = null,
): StoreChange[] {
  const { view, now } = moment;
  if (!record.operation) return [];
  const message = truncateToBytes(result.message, limits.status_text_bytes_max);
  const results = listVolumeBackupResults(view, record.operation);
  // From this, the scheduler learns whether the retry of a failed backup would stop the tasks for nothing.
  const paused = Math.max(0, ...results.map((each) => each.paused));
  const state =
    result.state === 'failed' && hasGivenWay(view, record.id, record.operation, results) ? 'cancelled' : result.state;
  const endedOperation = {
    ...withoutWorkingData(record.operation),
    paused,
    state,
    message,
    ended_at: formatRfc3339(now),
  };
  const ended = withPastOperation(record, endedOperation, isDefaultBackup(endedOperation));
  const hasFailedBackup = endedOperation.kind === 'backup' && endedOperation.state === 'failed';
  const status = hasFailedBackup
    ? withFailedBackup(record.status, message, results[0]?.round ?? 'stored')
    : record.status;
  return [
    writeStackRecord(view, { ...ended, operation: next, status: withStackSkip(view, record.id, status) }),
    ...cancelVolumeOperations(moment, record.operation, message),
    ...recordTestResult(view, endedOperation),
  ];
}

/** A default backup has not failed if other work has ended it, or if it has skipped all volumes. */
function hasGivenWay(
  view: StoreView,
  stack: string,
  operation: StackOperation,
  results: readonly VolumeOperation[],
): boolean {
  if (!isDefaultBackup(operation)) return false;
  const volumes = listBackupSetVolumes(view, stack);
  return (
    results.some(({ state }) => state === 'cancelled') ||
    volumes.every((volume) => findActiveSkip(volume) ?? isBusyWithOwnBackup(view, volume)) ||
    findCodeChange(view, stack, operation.requested_at) !== undefined
  );
}

function listVolumeBackupResults(view: StoreView, { id, kind, volumes }: StackOperation): VolumeOperation[] {
  const results = kind === 'backup' ? volumes.flatMap((volume) => view.volumes.get(volume.id)?.history ?? []) : [];
  return results.filter((result) => result.id === id);
}

/** A restore test runs in the record of the temporary copy, but its result is stored in the original stack's record. */
function recordTestResult(view: StoreView, operation: StackOperation): StoreChange[] {
  const { kind, state, set, message, ended_at, rehearsal } = operation;
  // The failure of a new version says nothing about the backup.
  if (rehearsal) return [];
  const original = view.stackBackups.get(set.stack);
  if (kind !== 'test' || state === 'cancelled' || !original || set.cluster_id !== getClusterId(view)) return [];
  // A secondary set says nothing about those of the `x-backup`.
  if (original.secondary && isBuiltIn(set)) return [];
  const passed = { tested_at: ended_at, test_failure: '', untested_since: '' };
  return [
    writeStackRecord(view, withBackupStatus(original, state === 'succeeded' ? passed : { test_failure: message })),
  ];
}
