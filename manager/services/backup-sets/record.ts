/**
 * Begins and ends operations (backup, restore, restore test) in a stack's `StackBackup` record, and in the records of
 * its volumes. Pure: the functions return the changes to commit.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { randomBase36 } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { checkStackAdmits, preemptedBy, type DataRequest } from '../../../model/volume/arbiter.js';
import type { StackOperationInput } from '../../../proto/gen/swarm/v1/StackOperation.js';
import { makeStackBackup, makeStackOperation } from '../../../proto/stack-backup-objects.js';
import type { BackupStatus, StackBackup, StackOperation, Volume } from '../../../proto/types.js';
import { clusterIdOf } from '../../data/backups/repository.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { ended, updated } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreView } from '../../store/types.js';

export type OperationResult = Pick<StackOperation, 'state' | 'message'>;

/** The id is short, since a backup's id becomes the id of its set, which users type. */
export const newOperationId = (random: Random): string => randomBase36(random, 10);

export const recordOf = (view: StoreView, stack: string): StackBackup =>
  view.stackBackups.get(stack) ?? makeStackBackup({ id: stack });

/** Returns the stack's own record, and those of the copies that are being restored from its sets. */
export const findRecordsUsingSets = (view: StoreView, stack: string): StackBackup[] =>
  [...view.stackBackups.values()].filter(({ id, operation }) => id === stack || operation?.set.stack === stack);

export const written = (view: StoreView, object: StackBackup): StoreChange => ({
  action: view.stackBackups.get(object.id) ? 'update' : 'create',
  kind: 'stack_backup',
  object,
});

export const withStatus = (record: StackBackup, status: Partial<BackupStatus>): StackBackup => ({
  ...record,
  status: { ...record.status, ...status },
});

/** Begins an operation, and ends the operation that it preempts, if any. Throws the errors of `checkStackAdmits`. */
export function beginning(
  moment: Moment,
  record: StackBackup,
  request: DataRequest,
  input: StackOperationInput,
): StoreChange[] {
  checkStackAdmits(record, request);
  const operation = makeStackOperation({ ...input, requested_at: rfc3339(moment.now) });
  return record.operation
    ? ending(moment, record, preemptedBy(request), operation)
    : [written(moment.view, { ...record, operation })];
}

/** Returns the volumes whose part of the stack's operation has not ended yet. */
export const volumesAtWork = (view: StoreView, { id, volumes }: StackOperation): Volume[] =>
  volumes.flatMap((each) => view.volumes.get(each.id) ?? []).filter(({ operation }) => operation?.id === id);

export const cancelVolumes = ({ view, now }: Moment, operation: StackOperation, message: string): StoreChange[] =>
  volumesAtWork(view, operation).map((volume) => updated(ended(volume, { state: 'cancelled', message }, now)));

/** Drops the data that only the running operation needs. Its service specifications may contain passwords. */
export const withoutWork = (operation: StackOperation): StackOperation => ({
  ...operation,
  volumes: [],
  services: [],
  kept_sets: [],
  variables: null,
  progress: null,
});

/** Ends the record's operation, and cancels the operations of its volumes. */
export function ending(
  moment: Moment,
  record: StackBackup,
  verdict: OperationResult,
  next: StackOperation | null = null,
): StoreChange[] {
  const { view, now } = moment;
  if (!record.operation) return [];
  const message = cut(verdict.message, limits.status_text_bytes_max);
  const paused = longestPause(view, record.operation);
  const last = { ...withoutWork(record.operation), paused, state: verdict.state, message, ended_at: rfc3339(now) };
  const history = [...record.history, last].slice(-limits.volume_history_max);
  const failure = last.kind === 'backup' && last.state === 'failed' ? message : record.status.failure;
  return [
    written(view, withStatus({ ...record, operation: next, history }, { failure })),
    ...cancelVolumes(moment, record.operation, message),
    ...testResult(view, last),
  ];
}

/**
 * Returns the longest time for which the backup has stopped a volume's tasks. After a failure, this tells the schedule
 * that a retry would stop them again.
 */
function longestPause(view: StoreView, { id, kind, volumes }: StackOperation): number {
  const results = kind === 'backup' ? volumes.flatMap((each) => view.volumes.get(each.id)?.history ?? []) : [];
  return Math.max(0, ...results.filter((result) => result.id === id).map(({ paused }) => paused));
}

/** A restore test runs in the record of the temporary copy, but its result is stored in the original stack's record. */
function testResult(view: StoreView, { kind, state, set, message, ended_at }: StackOperation): StoreChange[] {
  const original = view.stackBackups.get(set.stack);
  if (kind !== 'test' || state === 'cancelled' || !original || set.cluster_id !== clusterIdOf(view)) return [];
  const passed = { tested_at: ended_at, test_failure: '', untested_since: '' };
  return [written(view, withStatus(original, state === 'succeeded' ? passed : { test_failure: message }))];
}
