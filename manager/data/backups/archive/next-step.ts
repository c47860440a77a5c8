/**
 * Decides the next step in archiving a PostgreSQL database's WAL. A "receiver" service streams the WAL into a spool
 * volume on another node. That node uploads ("ships") it to the backup storage (the "target"), as restic snapshots
 * called "parts". A "chain" is one unbroken history of WAL, and a "fingerprint" is a checksum that proves that history.
 * The archive belongs to one `generation` of the volume, which rises whenever its data is replaced.
 *
 * Each rule returns a step until its part of the state is as desired, so the reconciliation may safely stop after any
 * step. Pure: reconcile.ts executes the steps, and call-results.ts handles the results of calls.
 */
import { formatRfc3339 } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { generateId, generateTokenSecret } from '../../../../lib/id.js';
import { limits } from '../../../../lib/limits.js';
import { isTerminal } from '../../../../model/task/state.js';
import { volumeAllows } from '../../../../model/volume/arbiter.js';
import { toArchiveRepository } from '../../../../model/volume/archive.js';
import { parseFingerprint } from '../../../../model/volume/wal.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { ArchiveStatus, BackupPolicy, Secret, Task, Volume } from '../../../../proto/types.js';
import { buildServiceCreation } from '../../../rules/specs/service-writes.js';
import { isOnLostNode } from '../../../rules/tasks/task.js';
import {
  markAllStored,
  computeBaseBackupDueTime,
  markReceiverLeft,
  withoutLeftNode,
} from '../../../rules/volumes/archive-status.js';
import { buildVolumeUpdate, withOperation } from '../../../rules/volumes/operation.js';
import type { StoreView } from '../../../store/types.js';
import { findServingTask } from '../backup-plan.js';
import type { DatabaseReport } from '../driver.js';
import { getArchiver, getMethodDriver } from '../methods.js';
import { isNodeUp } from '../nodes.js';
import { getRepositoryAddress, getOwnRepository } from '../repository.js';
import { waitOrFail } from './call-results.js';
import { findChainBreak, startNewChain, detectDatabaseReplacement } from './chain.js';
import { getArchiveTarget } from './flush.js';
import {
  isReceiverUpToDate,
  chooseReceiverNode,
  createPasswordSecret,
  getReceiverName,
  findReceiver,
  buildReceiverRemoval,
  listReceiverTasks,
  buildReceiverSpec,
  explainReceiverAbsence,
} from './receiver.js';
import type { ArchiveCall, ArchiveState, ArchiveStep } from './state.js';

type OptionalStep = ArchiveStep | undefined;

/** The value of `ArchiveMemory.shipped` once the target has all WAL of a terminated task. */
const ALL_SHIPPED = 'all';

/** Whether the volume's WAL must be archived. */
export const needsArchive = ({ in_use, policy: { backup } }: Volume): boolean =>
  in_use && backup !== null && getMethodDriver(backup).archiver !== undefined;

export const findArchivedTask = (view: StoreView, volume: Volume): Task | undefined =>
  needsArchive(volume) ? findServingTask(view, volume, volume.policy.backup?.service ?? '') : undefined;

/**
 * Returns the next step. The state's `status` is stored in raft, `memory` is kept by the leader between
 * reconciliations, and `progress` lasts for one reconciliation. If the database's task has changed meanwhile, the
 * reconciliation starts again at once (`next: 0`). `policy.method` is the kind of backup, which decides whether WAL is
 * archived. Throws ARCHIVE_FAILED, and the validation errors of creating a service.
 */
export function decideArchiveStep(state: ArchiveState): ArchiveStep {
  const { view, volume, progress } = state;
  const { backup: policy } = volume.policy;
  if (findArchivedTask(view, volume)?.id !== progress.task?.id) return { next: 0 };
  return policy && progress.task ? decideWhileServing(state, policy, progress.task) : decideWhileIdle(state);
}

/**
 * The first rule that returns a step wins. A step's `next` ends the reconciliation, and is the delay until the next
 * one.
 */
function decideWhileServing(state: ArchiveState, policy: BackupPolicy, task: Task): ArchiveStep {
  const { report } = state.progress;
  const { secret } = findReceiver(state.view, state.volume.id);
  if (!secret) return createPassword(state);
  if (!report)
    return (
      updateStatus(state, { method: policy.method, service: policy.service }) ??
      (task.id === state.status.task_id ? undefined : fingerprintReceivedWal(state)) ??
      examineDatabase(state, policy, task, secret)
    );
  return (
    joinChain(state, policy, task, report) ??
    cleanUpFormerNode(state) ??
    placeReceiver(state, task, report) ??
    ensureReceiver(state, task, report, secret) ??
    requestBaseBackup(state) ??
    recordReceivedPosition(state, report) ??
    shipIfChanged(state, report) ??
    awaitReceiver(state, report) ??
    updateStatus(state, { failure: state.progress.failure ?? '' }) ??
    pruneParts(state) ??
    scheduleNextReconciliation(state)
  );
}

/** Decides the step when no database task is serving, or its WAL no longer needs archiving. */
function decideWhileIdle(state: ArchiveState): ArchiveStep {
  const { view, volume, status, progress } = state;
  const isNeeded = needsArchive(volume);
  const streamedTask = view.tasks.get(status.task_id);
  const hasTaskTerminated = !streamedTask || isTerminal(streamedTask.status.state);
  // A database that is stopping sends the rest of its WAL first, so keep the receiver.
  if (
    streamedTask &&
    !hasTaskTerminated &&
    !isOnLostNode(streamedTask, view) &&
    !findServingTask(view, volume, status.service)
  )
    return WAIT_FOR_CHANGE;
  const changes = hasTaskTerminated || !isNeeded ? buildReceiverRemoval(view, volume.id) : [];
  if (changes.length > 0) return { changes };
  if (!volume.backup_status.archive) return WAIT_FOR_CHANGE;
  const canRemoveStatus = !isNeeded && volume.in_use && status.left_nodes.length === 0;
  return (
    (hasTaskTerminated && status.task_id !== '' ? fingerprintReceivedWal(state) : undefined) ??
    (isNeeded
      ? shipRemainder(state, hasTaskTerminated)
      : (updateStatus(state, markReceiverLeft(status)) ?? dropReplicationSlot(state))) ??
    cleanUpFormerNode(state) ?? {
      ...WAIT_FOR_CHANGE,
      status: canRemoveStatus ? null : { failure: progress.failure ?? '', ...(hasTaskTerminated && { task_id: '' }) },
      ...(progress.failure && { next: limits.archive_interval_ms }),
    }
  );
}

/** Ends the reconciliation until something changes in the store. */
const WAIT_FOR_CHANGE: ArchiveStep = { memory: { waitsSince: undefined }, next: 'on change' };

const updateStatus = ({ status }: ArchiveState, change: Partial<ArchiveStatus>): OptionalStep =>
  isSameMessage({ ...status, ...change }, status) ? undefined : { status: change };

/** Returns a step that makes the call, unless this reconciliation has already made a call of that kind. */
const callOnce = ({ progress }: ArchiveState, call: ArchiveCall): OptionalStep =>
  progress.called.some(({ kind }) => kind === call.kind) ? undefined : { call };

function createPassword({ view, volume: { id }, random }: ArchiveState): ArchiveStep {
  if (view.secrets.byName(getReceiverName(id)))
    throw swarmError('ARCHIVE_FAILED', { why: `its WAL receiver needs the name of the secret ${getReceiverName(id)}` });
  const object = createPasswordSecret(generateId(random), id, generateTokenSecret(random));
  return { changes: [{ action: 'create', kind: 'secret', object }] };
}

/**
 * Fingerprints the receiver's WAL after a database task has terminated, with the call `seal`. The receiver may have
 * more WAL than the last reconciliation saw, and the next task must prove that it has all of that WAL.
 */
function fingerprintReceivedWal(state: ArchiveState): OptionalStep {
  const { view, volume, status, memory } = state;
  return isNodeUp(view, status.node_id) && !memory.isSealed && status.generation === volume.generation
    ? callOnce(state, { kind: 'seal' })
    : undefined;
}

/**
 * Returns the call that queries the database for its `DatabaseReport`. The call may also advance the replication slot
 * to the segment `keepFrom`; "" leaves the replication slot where it is.
 */
function examineDatabase(
  { view, volume, status }: ArchiveState,
  policy: BackupPolicy,
  task: Task,
  secret: Secret,
): ArchiveStep {
  // A base backup needs all WAL that is written while it runs, so the replication slot must not advance then.
  const mayAdvanceSlot = task.id === status.task_id && volumeAllows(view, volume, 'advance of the slot');
  const [oldest = ''] = [status.next_segment, parseFingerprint(status.fingerprint)?.segment].sort();
  const password = Buffer.from(secret.spec.data).toString();
  const settings = { password, logBytes: policy.max_log_size, keepFrom: mayAdvanceSlot ? oldest : '' };
  return { call: { kind: 'examine', task, settings } };
}

/**
 * Records which chain the task continues or starts. From then on, its base backups are stored with this chain, and a
 * receiver may connect to it. Before a new chain starts, the call `close` ships the rest of the old one.
 */
function joinChain(state: ArchiveState, { target }: BackupPolicy, task: Task, report: DatabaseReport): OptionalStep {
  const { view, volume, status, progress, memory } = state;
  if (progress.isJoined) return undefined;
  const baseRepository = getOwnRepository(view, getArchiveTarget(view, target), volume.id);
  const cause = findChainBreak(state, report, baseRepository);
  const hasUnshippedWal = cause && isNodeUp(view, status.node_id) && memory.shipped !== ALL_SHIPPED;
  const { identity, facts, fingerprint } = report;
  return (
    (hasUnshippedWal ? callOnce(state, { kind: 'close' }) : undefined) ?? {
      status: {
        ...{ identity, facts, fingerprint, task_id: task.id },
        ...{
          generation: volume.generation,
          target,
          repository: getRepositoryAddress(toArchiveRepository(baseRepository)),
        },
        ...detectDatabaseReplacement(state, task, report),
        ...(cause && startNewChain(state, report, cause)),
      },
      progress: { isJoined: true, report: cause ? withReceiverAbsent(report) : report },
      memory: { isSealed: false, ...(task.id !== status.task_id && { shipped: '' }) },
    }
  );
}

/** What the database has reported about its receiver does not apply to the next receiver. */
const withReceiverAbsent = (report: DatabaseReport): DatabaseReport => ({ ...report, receiver: 'absent' });

/** Ships and removes (`clear`) what earlier receivers have left on their nodes, which are listed in `left_nodes`. */
function cleanUpFormerNode({ view, volume, status, progress }: ArchiveState): OptionalStep {
  for (const nodeId of status.left_nodes) {
    if (!view.nodes.get(nodeId) || !view.backupTargets.byName(status.target))
      return { status: withoutLeftNode(status, nodeId) };
    const isFree = isNodeUp(view, nodeId) && listReceiverTasks(view, volume.id, nodeId).length === 0;
    const wasTried = progress.called.some((call) => call.kind === 'clear' && call.nodeId === nodeId);
    if (isFree && !wasTried) return { call: { kind: 'clear', nodeId } };
  }
  return undefined;
}

function placeReceiver({ view, volume, status }: ArchiveState, task: Task, report: DatabaseReport): OptionalStep {
  const { id: node_id } = chooseReceiverNode(view, volume, task, getArchiveTarget(view, status.target));
  if (node_id === status.node_id) return undefined;
  return { status: { ...markReceiverLeft(status), node_id }, progress: { report: withReceiverAbsent(report) } };
}

/** A receiver is never updated. It is removed, and the next one starts when its spool volume is free. */
function ensureReceiver(state: ArchiveState, database: Task, report: DatabaseReport, secret: Secret): OptionalStep {
  const { view, volume, status, now, random } = state;
  const input = { volumeId: volume.id, status, database, report, secret };
  const { service } = findReceiver(view, volume.id);
  if (service)
    return isReceiverUpToDate(service, input)
      ? undefined
      : { changes: [{ action: 'remove', kind: 'service', object: service }] };
  if (!listReceiverTasks(view, volume.id, status.node_id).every((task) => isTerminal(task.status.state)))
    return undefined;
  const spec = buildReceiverSpec(getArchiver(status), input);
  return {
    changes: buildServiceCreation({ view, now }, generateId(random), spec, {
      author: '',
      confinement: database.confinement,
    }),
  };
}

function requestBaseBackup(state: ArchiveState): OptionalStep {
  const { volume, now, random } = state;
  if (computeBaseBackupDueTime(state, volume) > now) return undefined;
  return {
    changes: [
      buildVolumeUpdate(
        withOperation(state, volume, 'urgent backup', { id: generateId(random), kind: 'backup', automatic: true }),
      ),
    ],
  };
}

function recordReceivedPosition(state: ArchiveState, { receiver, recordEnd }: DatabaseReport): OptionalStep {
  if (receiver !== 'current') return undefined;
  const { progress, status } = state;
  return updateStatus(state, {
    received_until: formatRfc3339(progress.startedAt),
    received_position: recordEnd || status.received_position,
  });
}

/**
 * Ships the WAL to the target, unless nothing has changed. `content` identifies what a shipment stores, and
 * `memory.shipped` is that of the last one.
 */
function shipIfChanged(
  state: ArchiveState,
  { position, oldest, receiver, logBytes, segmentBytes }: DatabaseReport,
): OptionalStep {
  const { status, memory } = state;
  const statusUpdate = updateStatus(state, markAllStored(status));
  const isStarting = receiver === 'absent' && status.next_segment >= oldest && status.failure === '';
  if (isStarting && !statusUpdate) return undefined;
  const content = receiver === 'current' ? `${status.chain} ${status.node_id} ${position}` : '';
  if (content !== '' && content === memory.shipped) return statusUpdate;
  // A receiver pauses when its spool reaches `logBytes`, so a part must stay well below that size.
  const segmentsMax = Math.ceil(Math.min(limits.archive_part_bytes, logBytes / 4) / segmentBytes);
  return callOnce(state, { kind: 'ship', content, segmentsMax });
}

function shipRemainder(state: ArchiveState, hasTaskTerminated: boolean): OptionalStep {
  const { view, status, memory } = state;
  const content = hasTaskTerminated ? ALL_SHIPPED : status.task_id;
  const isDue = status.task_id !== '' && isNodeUp(view, status.node_id) && memory.shipped !== content;
  return isDue ? callOnce(state, { kind: 'ship', content }) : undefined;
}

/**
 * Waits until the receiver is `current`, which means that it has caught up with the database. Otherwise it is `behind`,
 * or `absent` (not connected).
 */
function awaitReceiver(state: ArchiveState, report: DatabaseReport): OptionalStep {
  if (report.receiver === 'current') return undefined;
  if (report.receiver === 'behind') return waitOrFail(state, 'its WAL receiver does not keep up with the database');
  if (state.status.next_segment >= report.oldest)
    return waitOrFail(state, explainReceiverAbsence(state.view, state.volume.id));
  // The database has removed a segment that no receiver has received.
  return { status: startNewChain(state, report, 'gap'), memory: { waitsSince: undefined }, next: 0 };
}

/**
 * Removes the parts that no base backup needs. The call `list` finds them (`progress.obsoleteParts`), and the call
 * `forget` deletes them. `memory.lastCleanup` records the last search: its time, and the newest backup at that time.
 */
function pruneParts(state: ArchiveState): OptionalStep {
  const { view, volume, status, progress, memory, monotonic } = state;
  const { at = -Infinity, snapshot } = memory.lastCleanup ?? {};
  const { last_snapshot: last } = volume.backup_status;
  const isDue = snapshot !== last || monotonic - at >= limits.archive_tidy_ms;
  if (!status.has_base || !(isDue || progress.obsoleteParts) || isAnyArchiveBeingRead(view)) return undefined;
  if (progress.obsoleteParts) return callOnce(state, { kind: 'forget', snapshots: progress.obsoleteParts });
  const listing = callOnce(state, { kind: 'list' });
  return listing && { ...listing, memory: { lastCleanup: { at: monotonic, snapshot: last } } };
}

/** Whether any restore is running. Restores take no lock, and may read the WAL of another volume. */
const isAnyArchiveBeingRead = (view: StoreView): boolean =>
  [...view.volumes.values()].some((volume) => !volumeAllows(view, volume, 'removal of WAL'));

const scheduleNextReconciliation = ({ progress, now }: ArchiveState): ArchiveStep => ({
  memory: { waitsSince: undefined },
  next: Math.max(limits.archive_look_ms, Math.min(progress.startedAt - now, 0) + limits.archive_interval_ms),
});

/** Drops the replication slot. Otherwise the database would keep WAL that nobody reads. */
function dropReplicationSlot({ view, volume, status: { service, chain } }: ArchiveState): OptionalStep {
  if (!volume.in_use || chain === '' || !view.services.byName(service)) return undefined;
  const task = findServingTask(view, volume, service);
  return task ? { call: { kind: 'release', task } } : WAIT_FOR_CHANGE;
}
