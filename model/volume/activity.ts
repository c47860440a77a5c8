/**
 * Classifies the operation that is running on the data of a volume or a stack as an "activity". A conflict table
 * elsewhere uses the activity to decide which other requests may run at the same time.
 *
 * A restore first "stages" the data beside the volume, and then puts it in place ("adoption"). A test is a restore
 * whose result is discarded.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { StackBackup, StackOperation, StackRevision, Volume, VolumeOperation } from '../../proto/types.js';
import { isBuiltIn } from './built-in.js';

/**
 * Each activity with its description for the manual, in the order of the columns of the conflict table. `x-on-loss:
 * restore` in a stack file asks for a restore when the volume's node is lost.
 */
export const ACTIVITIES = [
  ['backup', 'the backup of a volume'],
  ['test', '`volume restore --test`'],
  ['scheduled test', "a test by the volume's `test_schedule`"],
  ['move', 'a move that copies files'],
  ['switchover', 'a switchover or `volume use --standby`, until the promotion'],
  ['promotion', 'the standby is being promoted'],
  ['restore', '`volume restore`, while it stages the data'],
  ['automatic restore', 'the same by `x-on-loss: restore`'],
  ['adoption', 'a restore puts the data in place'],
  ['stack backup', 'a backup set is being made'],
  ['default backup', 'the same by the schedule of default backups'],
  ['stack restore', '`stack restore`, while it stages the data'],
  ['stack adoption', 'the services are stopped, and the data of the set is put in place'],
  ['stack start', 'the restored services start'],
  ['stack test', "the test of a stack's restore, for its temporary copy"],
] as const;
export type DataActivity = (typeof ACTIVITIES)[number][0];

export interface StackBackupLookup {
  stackBackups: { get(stack: string): StackBackup | undefined };
}

/**
 * An operation with a `stack` is a part of that stack's operation. A move with a `promotion` copies nothing, but
 * promotes the database's standby.
 */
export function getVolumeActivity({ operation, standby }: Volume, view: StackBackupLookup): DataActivity | undefined {
  if (!operation) return undefined;
  const { id, kind, automatic, stack, promotion, progress } = operation;
  if (stack !== '') {
    const record = view.stackBackups.get(stack);
    if (record?.operation?.id === id) return getStackActivity(record);
    return kind === 'backup' ? 'stack backup' : 'stack restore';
  }
  switch (kind) {
    case 'backup':
      return 'backup';
    case 'test':
      return automatic ? 'scheduled test' : 'test';
    case 'move':
      if (promotion === 'none') return 'move';
      return standby?.phase === 'promoting' ? 'promotion' : 'switchover';
    case 'restore':
      if (progress?.phase === 'adopting') return 'adoption';
      return automatic ? 'automatic restore' : 'restore';
  }
}

/** Nobody has asked for such a set, so nothing waits for it. */
export const isDefaultBackup = ({ kind, automatic, set }: StackOperation): boolean =>
  kind === 'backup' && automatic && isBuiltIn(set);

/** Whether the operation backs up its volume for a set in the built-in target. */
export const isPartOfBuiltInSet = ({ kind, stack, backup }: VolumeOperation): boolean =>
  kind === 'backup' && stack !== '' && isBuiltIn(backup);
export const isInBuiltInSet = ({ operation }: Volume): boolean => operation !== null && isPartOfBuiltInSet(operation);

export function getStackActivity(record: StackBackup | undefined): DataActivity | undefined {
  if (!record?.operation) return undefined;
  const { kind, phase } = record.operation;
  if (isDefaultBackup(record.operation)) return 'default backup';
  if (phase === 'replacing') return 'stack adoption';
  return kind === 'restore' && phase === 'starting' ? 'stack start' : `stack ${kind}`;
}

/** Returns the stack's operation, if that is a restore or a test which knows the services that it creates. */
export const findPlannedRestore = ({ operation }: StackBackup): StackOperation | undefined =>
  operation && operation.services.length > 0 && !operation.data_only && operation.phase !== 'removing'
    ? operation
    : undefined;

/** Whether the stack's running restore has made this revision, to start the services of its set. */
export const isRestoreRevision = (view: StackBackupLookup, { stack, request_id }: StackRevision): boolean =>
  view.stackBackups.get(stack)?.operation?.id === request_id;

/** Whether the data and its tasks are going to another node: by a move, a switchover or a failover. */
export const isBeingMoved = ({ operation }: Volume): boolean => operation?.kind === 'move';
export const isBeingRestored = ({ operation }: Volume): boolean => operation?.kind === 'restore';
export const isBeingBackedUp = ({ operation }: Volume): boolean => operation?.kind === 'backup';
/** For the record of a volume or of a stack. */
export const isInScheduledBackup = ({ operation }: Volume | StackBackup): boolean =>
  operation?.kind === 'backup' && operation.automatic;
/**
 * Whether an operation is about to make another copy the true copy. The operation fails if a task changes the true copy
 * first, by starting on another node.
 */
export const isRelocating = (volume: Volume): boolean => isBeingMoved(volume) || isBeingRestored(volume);
/** Whether the volume's operation is a switchover or a failover to the database's standby. */
export const isPromoting = ({ operation }: Volume): boolean => operation !== null && operation.promotion !== 'none';

/** Returns the past and running operations that have stopped the volume's tasks, oldest first. */
export function listStoppingOperations({ history, operation, hold }: Volume): VolumeOperation[] {
  const hasStopped = ({ paused, promotion }: VolumeOperation): boolean => paused > 0 || promotion !== 'none';
  return [...history.filter(hasStopped), ...(operation && (hold || hasStopped(operation)) ? [operation] : [])];
}

/** Whether a standby is being promoted although it may lack commits of its primary. */
export const isForcingFailover = ({ operation }: Volume): boolean => operation?.forced ?? false;

/**
 * Whether the volume's move may stop a member of a clustered database (such as etcd) even while another member is
 * unavailable.
 */
export const moveIgnoresQuorum = ({ operation }: Volume): boolean => operation?.ignores_quorum ?? false;

/** Returns the node that will have the true copy after the running operation. */
export const getFutureNodeId = (volume: Volume): string =>
  (isRelocating(volume) && volume.operation?.node_id) || volume.node_id;
/** Whether the node has the true copy, or an operation is putting data there. */
export const involvesNode = ({ node_id, operation }: Volume, nodeId: string): boolean =>
  node_id === nodeId || operation?.node_id === nodeId;

/** `blocked`: another operation, such as a restore test, keeps a backup from starting. */
export type BackupActivity = { kind: 'idle' | 'blocked' } | { kind: 'running'; since: Millis };

/** For the record of a volume or of a stack. A secondary backup neither is the one that is due, nor delays that. */
export function getBackupActivity({ operation, secondary }: Volume | StackBackup): BackupActivity {
  if (!operation || (secondary && ('set' in operation ? isDefaultBackup(operation) : isPartOfBuiltInSet(operation))))
    return { kind: 'idle' };
  return operation.kind === 'backup'
    ? { kind: 'running', since: parseTime(operation.requested_at) }
    : { kind: 'blocked' };
}
