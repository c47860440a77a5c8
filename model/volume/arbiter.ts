/**
 * The conflict table: the one place that decides whether a request (a row) may proceed while an activity (a column) is
 * running on the same volume or stack. Pure. docs/reference/conflicts.md is generated from the table, and explains each
 * row.
 *
 * A "test" is a restore whose result is discarded, and a "survey" asks the nodes which of them have the volume.
 * Switchover, promotion, failover, (replication) slot and WAL concern PostgreSQL databases. An "adoption" is the step
 * in which a restore puts its data in place. `run` is `swarm run`, and `copy` is `swarm volume cp`. "Records" are the
 * volumes' objects in the cluster store.
 */
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import type { StackBackup, Volume, VolumeOperation } from '../../proto/types.js';
import {
  ACTIVITIES,
  getVolumeActivity,
  getStackActivity,
  isInScheduledBackup,
  type DataActivity,
  type StackBackupLookup,
} from './activity.js';
import { getOperationName } from './operation-text.js';

/**
 * - `allow`: both proceed.
 * - `wait`: the loop that made the request retries after the next change.
 * - `refuse`: the request fails. If a scheduled backup is the cause, the error has its own code, and the CLI waits.
 * - `preempt`: the running activity is cancelled, in the transaction of the request.
 */
export type ConflictDecision = 'allow' | 'wait' | 'refuse' | 'preempt';
const [_, W, R, P] = ['allow', 'wait', 'refuse', 'preempt'] as const;

type TableRow<Columns> = { readonly [Column in keyof Columns]: ConflictDecision };

// A promotion or an adoption cannot be cancelled, since a node may have replaced the data already. Only a recovery of
// the managers preempts them.
// prettier-ignore
const CONFLICT_TABLE = {
  //                            backup
  //                            |  test
  //                            |  |  scheduled test
  //                            |  |  |  move
  //                            |  |  |  |  switchover
  //                            |  |  |  |  |  promotion
  //                            |  |  |  |  |  |  restore
  //                            |  |  |  |  |  |  |  automatic restore
  //                            |  |  |  |  |  |  |  |  adoption
  //                            |  |  |  |  |  |  |  |  |  stack backup
  //                            |  |  |  |  |  |  |  |  |  |  default backup
  //                            |  |  |  |  |  |  |  |  |  |  |  stack restore
  //                            |  |  |  |  |  |  |  |  |  |  |  |  stack adoption
  //                            |  |  |  |  |  |  |  |  |  |  |  |  |  stack start
  //                            |  |  |  |  |  |  |  |  |  |  |  |  |  |  stack test
  // Requests of users
  'backup':                    [R, R, P, R, R, R, R, R, R, R, P, R, R, R, R],
  'test':                      [R, R, P, R, R, R, R, R, R, R, P, R, R, R, R],
  'move':                      [R, R, P, R, R, R, R, R, R, R, P, R, R, R, R],
  'restore':                   [P, R, P, R, R, R, R, R, R, P, P, R, R, R, R],
  'choice of another copy':    [P, R, P, R, R, R, R, R, R, R, P, R, R, R, R],
  'choice of the true copy':   [_, _, _, R, R, R, R, R, R, _, _, R, R, R, R],
  'forced failover':           [P, P, P, P, R, R, R, P, R, P, P, R, R, R, R],
  'copy':                      [_, _, _, R, R, R, R, R, R, _, _, R, R, R, R],
  'removal of a copy':         [_, _, _, R, R, R, R, R, R, _, _, R, R, R, R],
  'removal of the true copy':  [R, R, R, R, R, R, R, R, R, R, _, R, R, R, R],
  'cancel':                    [P, P, P, P, P, R, P, P, R, P, P, P, R, P, P],
  'run':                       [_, _, _, R, R, R, R, R, R, _, _, R, R, _, R],
  'deploy':                    [_, _, _, _, _, _, _, _, _, _, _, R, R, _, R],
  'removal of a service':      [_, _, _, _, _, _, _, _, _, _, _, _, R, _, _],
  'drain':                     [W, P, P, W, W, W, W, W, W, W, P, W, W, W, W],
  'reboot':                    [W, W, W, W, W, W, W, W, W, W, _, W, W, W, W],
  'recovery of the managers':  [P, P, P, P, P, P, P, P, P, P, P, P, P, P, P],
  // Requests of the leader
  'failover':                  [P, P, P, P, _, _, P, P, W, P, P, P, W, W, W],
  'automatic restore':         [W, W, P, W, W, W, W, W, W, W, P, W, W, W, W],
  'replacement of the data':   [P, P, P, P, P, R, P, P, R, P, P, P, R, R, R],
  'scheduled backup':          [W, W, W, W, W, W, W, W, W, W, P, W, W, W, W],
  'default backup':            [W, W, W, W, W, W, W, W, W, W, W, W, W, W, W],
  'urgent backup':             [W, W, P, W, W, W, W, W, W, W, P, W, W, W, W],
  'scheduled test':            [W, W, W, W, W, W, W, W, W, W, P, W, W, W, W],
  'survey':                    [_, _, _, W, W, W, W, W, W, _, _, W, W, _, W],
  'change of records':         [W, W, W, W, W, W, W, W, W, W, _, W, W, W, W],
  'advance of the slot':       [W, _, _, _, _, _, _, _, _, W, W, _, _, _, _],
  'removal of WAL':            [_, W, W, _, _, _, W, W, W, _, _, W, W, _, W],
} as const satisfies Record<string, TableRow<typeof ACTIVITIES>>;

export type DataRequest = keyof typeof CONFLICT_TABLE;
export const DATA_REQUESTS = Object.keys(CONFLICT_TABLE) as DataRequest[];

export function decideConflict(request: DataRequest, running: DataActivity | undefined): ConflictDecision {
  if (running === undefined) return 'allow';
  return must(CONFLICT_TABLE[request][ACTIVITIES.findIndex(([name]) => name === running)], 'a cell of the table');
}

const isGranted = (decision: ConflictDecision): boolean => decision === 'allow' || decision === 'preempt';

export const volumeAllows = (view: StackBackupLookup, volume: Volume, request: DataRequest): boolean =>
  isGranted(decideConflict(request, getVolumeActivity(volume, view)));
export const stackAllows = (record: StackBackup | undefined, request: DataRequest): boolean =>
  isGranted(decideConflict(request, getStackActivity(record)));

/** Throws VOLUME_BUSY, SCHEDULED_BACKUP_RUNNING or DATA_IN_TRANSITION unless the request may proceed now. */
export function ensureVolumeAllows(view: StackBackupLookup, volume: Volume, request: DataRequest): void {
  const { name, operation } = volume;
  if (!operation || volumeAllows(view, volume, request)) return;
  if (isInScheduledBackup(volume)) throw swarmError('SCHEDULED_BACKUP_RUNNING', { kind: 'volume', name });
  const kind = getOperationName(operation);
  if (volumeAllows(view, volume, 'cancel')) throw swarmError('VOLUME_BUSY', { name, kind });
  throw swarmError('DATA_IN_TRANSITION', { kind, subject: `volume ${name}` });
}

/** Throws STACK_BUSY, SCHEDULED_BACKUP_RUNNING or DATA_IN_TRANSITION unless the request may proceed now. */
export function ensureStackAllows(record: StackBackup | undefined, request: DataRequest): void {
  if (!record?.operation || stackAllows(record, request)) return;
  if (isInScheduledBackup(record)) throw swarmError('SCHEDULED_BACKUP_RUNNING', { kind: 'stack', name: record.id });
  const { kind } = record.operation;
  if (stackAllows(record, 'cancel')) throw swarmError('STACK_BUSY', { stack: record.id, kind });
  throw swarmError('DATA_IN_TRANSITION', { kind, subject: `stack ${record.id}` });
}

/** For previews and advice. A scheduled backup only delays the request, and so is no obstacle. */
export function ensureVolumeWillAllow(view: StackBackupLookup, volume: Volume, request: DataRequest): void {
  if (!isInScheduledBackup(volume)) ensureVolumeAllows(view, volume, request);
}

/** The same for a stack. */
export function ensureStackWillAllow(record: StackBackup, request: DataRequest): void {
  if (!isInScheduledBackup(record)) ensureStackAllows(record, request);
}

const PREEMPTION_MESSAGES: Partial<Record<DataRequest, string>> = {
  cancel: 'a user has cancelled it',
  'recovery of the managers': 'the swarm was recovered meanwhile',
  'automatic restore': 'it has given way to a restore',
  'urgent backup': 'it has given way to a backup',
};
/** Returns the final state and message of an operation that `request` has preempted. */
export const buildPreemptedResult = (request: DataRequest): Pick<VolumeOperation, 'state' | 'message'> => ({
  state: 'cancelled',
  message: PREEMPTION_MESSAGES[request] ?? `it has given way to a ${request}`,
});
