/**
 * Encodes and decodes transactions for the raft log. Tasks and service revisions are "abridged" there: they leave out
 * what every manager has already stored, such as the spec, and are expanded again when the log is applied.
 */
import { must } from '../../lib/assert.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { getCodec } from '../../proto/messages.js';
import type { Change, ChangeInput } from '../../proto/gen/swarm/v1/Change.js';
import type { Transaction, TransactionInput } from '../../proto/gen/swarm/v1/Transaction.js';
import { isSameMessage } from '../../proto/objects.js';
import type { TaskInput } from '../../proto/gen/swarm/v1/Task.js';
import type { ServiceRevision, Task } from '../../proto/types.js';
import { getTable, OBJECT_KINDS } from './kinds.js';
import type { StoreChange, StoreView, WriteOptions } from './types.js';

const transactionCodec = getCodec<TransactionInput, Transaction>('Transaction');
const changeCodec = getCodec<ChangeInput, Change>('Change');
/** The room that a transaction needs for its `origin`: the time, and the user or control loop that has written it. */
const ORIGIN_BYTES = 1024;
/** The room that `fitTransaction` leaves for the writes that its changes imply: some hundred small datasets. */
const IMPLIED_BYTES = limits.raft_entry_bytes_max / 20;

/**
 * A change as read from the log. Its object is complete, as the types in proto/types.ts require, because all objects
 * are created by the `make…` functions. The exception is an abridged task, which `expandTask` completes.
 */
export type LoggedChange = StoreChange & {
  expectedVersion: number;
  /**
   * The task lacks what is already stored. For an update, that is its immutable fields. For a new task, it is the spec,
   * which its service has as of `expectedVersion`.
   */
  isAbridged: boolean;
};

/**
 * Returns the bytes to propose. `now` (RFC 3339) becomes the time of the change. `view`: the state from which the
 * changes were decided; what it already contains is left out of the bytes. `timelineInfo`: the author and notes for the
 * cluster's event history. Throws LIMIT_REACHED or RAFT_ENTRY_TOO_LARGE if the changes do not fit. They are never split
 * automatically: a caller that can split them uses `fitTransaction`.
 * `implied` follow from the changes, and must fit too: no task may start of which the datasets know nothing. Only the
 * reports of nodes go without them, since a node cannot make its report smaller. `DatasetRecorder` follows each report.
 */
export function encodeTransaction(
  changes: readonly StoreChange[],
  now: string,
  view?: StoreView,
  timelineInfo?: WriteOptions,
  implied: readonly StoreChange[] = [],
): Uint8Array {
  const bytes = encodeChanges(toWireAll(changes, now, view), now, timelineInfo);
  if (implied.length === 0) return bytes;
  // Concatenated messages decode as one message, with their repeated fields joined.
  const appended = transactionCodec.encode({ changes: implied.map((change) => toWire(change, now)) });
  const total = bytes.length + appended.length;
  if (total <= limits.raft_entry_bytes_max) return Buffer.concat([bytes, appended]);
  if (changes.every(({ kind }) => kind === 'node')) return bytes;
  throw swarmError('RAFT_ENTRY_TOO_LARGE', { bytes: total, limit: limits.raft_entry_bytes_max });
}

/**
 * Like `encodeTransaction`, for the changes of a migration. Updates keep their time, and nothing is abridged, since the
 * parts that are usually left out may be those that change.
 */
export function encodeMigration(
  changes: readonly StoreChange[],
  now: string,
  view: StoreView,
  timelineInfo?: WriteOptions,
): Uint8Array {
  const wire = changes.map((change) => toWire(change, change.action === 'update' ? change.object.updated_at : now));
  const changesSpec = ({ action, kind, object }: StoreChange): boolean =>
    action === 'update' &&
    (kind === 'service' || kind === 'node') &&
    !isSameMessage(object.spec, getTable(view, kind).get(object.id)?.spec);
  return encodeChanges(wire, now, timelineInfo, changes.some(changesSpec));
}

function encodeChanges(
  changes: ChangeInput[],
  now: string,
  timelineInfo: WriteOptions | undefined,
  keeps_spec_versions = false,
): Uint8Array {
  if (changes.length > limits.transaction_changes_max) {
    throw swarmError('LIMIT_REACHED', {
      what: `the number of changes in one transaction (${changes.length})`,
      limit: limits.transaction_changes_max,
    });
  }
  const bytes = transactionCodec.encode({
    changes,
    ...(keeps_spec_versions && { keeps_spec_versions }),
    ...(timelineInfo && {
      origin: { time: now, author: timelineInfo.author ?? '', loop: timelineInfo.loop ?? '' },
      notes: [...(timelineInfo.notes ?? [])],
    }),
  });
  if (bytes.length > limits.raft_entry_bytes_max) {
    throw swarmError('RAFT_ENTRY_TOO_LARGE', { bytes: bytes.length, limit: limits.raft_entry_bytes_max });
  }
  return bytes;
}

/**
 * Returns the longest prefix of `changes` that fits into one transaction, at least one change. For level-triggered
 * loops, which find the rest when they run again.
 */
export function fitTransaction(changes: readonly StoreChange[]): readonly StoreChange[] {
  const longestTime = '2000-01-01T00:00:00.000Z';
  const overhead = 8; // tag and length of a change inside its transaction
  const writtenServiceIds = collectServiceIds(changes.slice(0, limits.transaction_changes_max));
  let bytes = ORIGIN_BYTES + IMPLIED_BYTES;
  let count = 0;
  for (const change of changes.slice(0, limits.transaction_changes_max)) {
    bytes +=
      changeCodec.encode(abridgeRevision(change, longestTime, writtenServiceIds) ?? toWire(change, longestTime))
        .length + overhead;
    if (bytes > limits.raft_entry_bytes_max && count > 0) break;
    count++;
  }
  return changes.slice(0, count);
}

function parseTransaction(data: Uint8Array): Transaction {
  try {
    return transactionCodec.decode(data);
  } catch (error) {
    throw new Error(`a change in the raft log cannot be read by this version: ${getErrorMessage(error)}`, {
      cause: error,
    });
  }
}

export function decodeTransaction(data: Uint8Array): Omit<Transaction, 'changes'> & { changes: LoggedChange[] } {
  const transaction = parseTransaction(data);
  return { ...transaction, changes: transaction.changes.map(toLoggedChange) };
}

function toLoggedChange(change: Change): LoggedChange {
  const { action, expected_version: expectedVersion, abridged_task: abridged } = change;
  if (abridged) return { action, kind: 'task', object: abridged, expectedVersion, isAbridged: true } as LoggedChange;
  for (const kind of OBJECT_KINDS) {
    const object = change[kind];
    if (object) return { action, kind, object, expectedVersion, isAbridged: false } as LoggedChange;
  }
  throw new Error('a change in the raft log holds no object that this version knows');
}

/** Whether `decodeTransaction` can read the data, and `findTransactionConflict` can check it. */
export function isTransaction(data: Uint8Array): boolean {
  try {
    return decodeTransaction(data).changes.every(isWellFormed);
  } catch {
    return false; // the caller reports it
  }
}

const isWellFormed = ({ object, action, isAbridged }: LoggedChange): boolean =>
  object.id !== '' && !(isAbridged && action === 'remove');

/**
 * Returns the task of a change, with everything that the log leaves out. Must be called before the change is written,
 * and only if the transaction has no conflict.
 */
export function expandTask({ action, object, isAbridged }: LoggedChange & { object: Task }, view: StoreView): Task {
  if (!isAbridged) return object;
  if (action === 'create') {
    const service = must(view.services.get(object.service_id), 'the service of a new task');
    return Object.assign(object, { spec: service.spec.task_template });
  }
  const { service_id, service_name, service_labels, slot, spec, spec_version, ports, created_at } = must(
    view.tasks.get(object.id),
    'the task to be updated',
  );
  const immutableFields = { service_id, service_name, service_labels, slot, spec, spec_version, ports, created_at };
  return Object.assign(object, immutableFields);
}

/**
 * Returns the revision of a change, with the specification that the log leaves out. Like `expandTask`, must be called
 * before the change is written.
 */
export function expandRevision(
  { action, object }: LoggedChange & { object: ServiceRevision },
  view: StoreView,
): ServiceRevision {
  if (action === 'remove' || object.spec !== null) return object;
  const source = action === 'create' ? view.services.get(object.service_id) : view.serviceRevisions.get(object.id);
  return Object.assign(object, { spec: must(source, 'the specification of a revision').spec });
}

/** Whether the task has the same immutable fields as the stored one. Compares only references, which costs nothing. */
function hasSameImmutableFields(task: Task, stored: Task): boolean {
  return (
    task.service_id === stored.service_id &&
    task.service_name === stored.service_name &&
    task.service_labels === stored.service_labels &&
    task.slot === stored.slot &&
    task.spec === stored.spec &&
    task.spec_version === stored.spec_version &&
    task.ports === stored.ports &&
    task.created_at === stored.created_at
  );
}

function toWireAll(changes: readonly StoreChange[], now: string, view: StoreView | undefined): ChangeInput[] {
  const writtenServiceIds = collectServiceIds(changes);
  return changes.map(
    (change) =>
      (view && abridgeTaskChange(change, now, view, writtenServiceIds)) ??
      abridgeRevision(change, now, writtenServiceIds) ??
      toWire(change, now),
  );
}

const collectServiceIds = (changes: readonly StoreChange[]): Set<string> =>
  new Set(changes.flatMap(({ kind, object }) => (kind === 'service' ? [object.id] : [])));

/**
 * Leaves out a revision's specification if the same transaction writes its service, since a raft entry has room for
 * only two large specifications. When the log is applied, a new revision takes the service's specification, and an
 * updated revision keeps the one that it has. So a new revision can be abridged only if it is of the service's new
 * specification. Its `spec_version` is then 0, which the store fills in.
 */
function abridgeRevision(
  change: StoreChange,
  now: string,
  writtenServiceIds: ReadonlySet<string>,
): ChangeInput | undefined {
  if (change.kind !== 'service_revision' || change.action === 'remove') return undefined;
  const isOfEarlierSpec = change.action === 'create' && change.object.spec_version.index !== 0;
  if (isOfEarlierSpec || !writtenServiceIds.has(change.object.service_id)) return undefined;
  const wire = toWire(change, now);
  return { ...wire, service_revision: { ...wire.service_revision, spec: null } };
}

function toWire(change: StoreChange, now: string): ChangeInput {
  const { action, kind, object } = change;
  switch (action) {
    case 'create':
      return { action, [kind]: { ...object, created_at: now, updated_at: now } };
    case 'update':
      return { action, expected_version: object.version.index, [kind]: { ...object, updated_at: now } };
    case 'remove':
      return { action, expected_version: object.version.index, [kind]: { id: object.id } };
  }
}

/**
 * Returns a change of a task without what every manager has stored, or undefined if nothing can be left out.
 * `writtenServiceIds`: services whose spec the same transaction may change.
 */
function abridgeTaskChange(
  { action, kind, object }: StoreChange,
  now: string,
  view: StoreView,
  writtenServiceIds: ReadonlySet<string>,
): ChangeInput | undefined {
  if (kind !== 'task') return undefined;
  if (action === 'create') {
    const service = view.services.get(object.service_id);
    if (service?.spec.task_template !== object.spec || writtenServiceIds.has(service.id)) return undefined;
    const abridged_task = { ...object, created_at: now, updated_at: now, spec: null };
    return { action, expected_version: service.spec_version.index, abridged_task };
  }
  const stored = view.tasks.get(object.id);
  if (action !== 'update' || stored?.version.index !== object.version.index) return undefined;
  if (!hasSameImmutableFields(object, stored)) return undefined;
  return { action, expected_version: object.version.index, abridged_task: pickMutableFields(object, now) };
}

/** The fields that describe what a task was created from, and never change. */
type ImmutableTaskField =
  | 'service_id'
  | 'service_name'
  | 'service_labels'
  | 'slot'
  | 'spec'
  | 'spec_version'
  | 'ports'
  | 'created_at';

/** Returns the fields of a task that may change. The version is left out: the store sets it. */
function pickMutableFields(task: Task, now: string): TaskInput {
  return {
    id: task.id,
    updated_at: now,
    node_id: task.node_id,
    networks: task.networks,
    status: task.status,
    desired_state: task.desired_state,
    start_after: task.start_after,
    running_since: task.running_since,
    job_iteration: task.job_iteration,
    assigned_generic_resources: task.assigned_generic_resources,
    relocation: task.relocation,
    replaces: task.replaces,
    crashes: task.crashes,
    ran_well: task.ran_well,
    extra_start_time: task.extra_start_time,
    first_start_time: task.first_start_time,
    checks_ports: task.checks_ports,
    reports_listener: task.reports_listener,
    shares_tmpfs: task.shares_tmpfs,
    default_hostname: task.default_hostname,
    quick_checks: task.quick_checks,
    data_node_id: task.data_node_id,
    follows: task.follows,
    owner_task: task.owner_task,
    expected_volumes: task.expected_volumes,
    volume_marks: task.volume_marks,
    anonymous_volumes: task.anonymous_volumes,
    reused_volumes: task.reused_volumes,
    excused: task.excused,
    move_failure: task.move_failure,
    awaited_member: task.awaited_member,
    draining: task.draining,
    expects_image: task.expects_image,
    data_epoch: task.data_epoch,
    former_name: task.former_name,
    oom_killed_at: task.oom_killed_at,
    not_ready_since: task.not_ready_since,
    confinement: task.confinement,
    canary: task.canary,
    prepared_ahead: task.prepared_ahead,
    route_ports: task.route_ports,
    run: task.run,
    stop_grace_period: task.stop_grace_period as number, // may be undefined, which leaves the field unset
  } satisfies Record<Exclude<keyof Task, ImmutableTaskField | 'version'>, unknown>;
}
