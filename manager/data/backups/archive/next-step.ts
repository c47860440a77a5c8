/**
 * Decides the next step in the reconciliation of a database's write-ahead log (WAL) archive. A "receiver" service
 * streams the WAL to another node, which ships it to the backup target in "parts". A "chain" is one unbroken history of
 * WAL, and a "fingerprint" is a checksum that proves that history.
 *
 * Each rule returns a step until its part of the state is as desired, so the reconciliation may safely stop after any
 * step. Pure: reconcile.ts executes the steps, and call-results.ts handles the results of calls.
 */
import { rfc3339 } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { newId, newTokenSecret } from '../../../../lib/id.js';
import { limits } from '../../../../lib/limits.js';
import { VERIFIED_LEVEL } from '../../../../model/features/table.js';
import { isTerminal } from '../../../../model/task/state.js';
import { admits } from '../../../../model/volume/arbiter.js';
import { archiveOf } from '../../../../model/volume/archive.js';
import { parseFingerprint } from '../../../../model/volume/wal.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { ArchiveStatus, BackupPolicy, Secret, Task, Volume } from '../../../../proto/types.js';
import { nodeLevel } from '../../../rules/objects/levels.js';
import { creation } from '../../../rules/specs/service-writes.js';
import { isLost } from '../../../rules/tasks/task.js';
import { allStored, baseDueAt, receiverLeft, withoutLeftNode } from '../../../rules/volumes/archive-status.js';
import { updated, withOperation } from '../../../rules/volumes/operation.js';
import type { StoreView } from '../../../store/types.js';
import { servingTask } from '../backup-plan.js';
import type { Report } from '../driver.js';
import { archiverOf, driverOf } from '../methods.js';
import { isUp } from '../nodes.js';
import { addressOf, ownRepository } from '../repository.js';
import { waiting } from './answers.js';
import { breakOf, newChain, replacement } from './chain.js';
import { targetNamed } from './flush.js';
import {
  isMadeFor,
  nodeForReceiver,
  passwordSecret,
  receiverName,
  receiverOf,
  receiverRemoval,
  receiversOn,
  receiverSpec,
  whyAbsent,
} from './receiver.js';
import type { Call, State, Step } from './state.js';

type Maybe = Step | undefined;

/** The value of `ArchiveMemory.shipped` once the target has all WAL of a terminated task. */
const ALL_SHIPPED = 'all';

/** Whether the volume's WAL must be archived. */
export const wantsArchive = ({ in_use, policy: { backup } }: Volume): boolean =>
  in_use && backup !== null && driverOf(backup).archiver !== undefined;

export const archivedTask = (view: StoreView, volume: Volume): Task | undefined =>
  wantsArchive(volume) ? servingTask(view, volume, volume.policy.backup?.service ?? '') : undefined;

/** Throws ARCHIVE_FAILED, and the validation errors of creating a service. */
export function nextStep(state: State): Step {
  const { view, volume, progress } = state;
  const { backup: policy } = volume.policy;
  if (archivedTask(view, volume)?.id !== progress.task?.id) return { next: 0 };
  return policy && progress.task ? follow(state, policy, progress.task) : idle(state);
}

function follow(state: State, policy: BackupPolicy, task: Task): Step {
  const { report } = state.progress;
  const { secret } = receiverOf(state.view, state.volume.id);
  if (!secret) return createPassword(state);
  if (!report)
    return (
      record(state, { method: policy.method, service: policy.service }) ??
      (task.id === state.status.task_id ? undefined : seal(state)) ??
      examine(state, policy, task, secret)
    );
  return (
    joinChain(state, policy, task, report) ??
    clearLeftNode(state) ??
    placeReceiver(state, task, report) ??
    runReceiver(state, task, report, secret) ??
    requestBase(state) ??
    noteReceived(state, report) ??
    ship(state, report) ??
    awaitReceiver(state, report) ??
    record(state, { failure: state.progress.failure ?? '' }) ??
    tidy(state) ??
    endOnSchedule(state)
  );
}

/** Decides the step when no database task is serving, or its WAL no longer needs archiving. */
function idle(state: State): Step {
  const { view, volume, status, progress } = state;
  const isWanted = wantsArchive(volume);
  const followed = view.tasks.get(status.task_id);
  const hasEnded = !followed || isTerminal(followed.status.state);
  // A database that is stopping sends the rest of its WAL first, so keep the receiver.
  if (followed && !hasEnded && !isLost(followed, view) && !servingTask(view, volume, status.service)) return SLEEP;
  const changes = hasEnded || !isWanted ? receiverRemoval(view, volume.id) : [];
  if (changes.length > 0) return { changes };
  if (!volume.backup_status.archive) return SLEEP;
  const isOver = !isWanted && volume.in_use && status.left_nodes.length === 0;
  return (
    (hasEnded && status.task_id !== '' ? seal(state) : undefined) ??
    (isWanted ? shipRest(state, hasEnded) : (record(state, receiverLeft(status)) ?? release(state))) ??
    clearLeftNode(state) ?? {
      ...SLEEP,
      status: isOver ? null : { failure: progress.failure ?? '', ...(hasEnded && { task_id: '' }) },
      ...(progress.failure && { next: limits.archive_interval_ms }),
    }
  );
}

const SLEEP: Step = { memory: { waitsSince: undefined }, next: 'on change' };

const record = ({ status }: State, change: Partial<ArchiveStatus>): Maybe =>
  sameMessage({ ...status, ...change }, status) ? undefined : { status: change };

const once = ({ progress }: State, call: Call): Maybe =>
  progress.called.some(({ kind }) => kind === call.kind) ? undefined : { call };

function createPassword({ view, volume: { id }, random }: State): Step {
  if (view.secrets.byName(receiverName(id)))
    throw swarmError('ARCHIVE_FAILED', { why: `its WAL receiver needs the name of the secret ${receiverName(id)}` });
  const object = passwordSecret(newId(random), id, newTokenSecret(random));
  return { changes: [{ action: 'create', kind: 'secret', object }] };
}

/**
 * Fingerprints the receiver's WAL after a task has terminated. The receiver may have more than the last reconciliation
 * saw, and the next task must prove that it has all of that.
 */
function seal(state: State): Maybe {
  const { view, volume, status, memory } = state;
  const node = view.nodes.get(status.node_id);
  const canSeal = node && isUp(view, node.id) && nodeLevel(node) >= VERIFIED_LEVEL;
  return canSeal && !memory.isSealed && status.generation === volume.generation
    ? once(state, { kind: 'seal' })
    : undefined;
}

function examine({ view, volume, status }: State, policy: BackupPolicy, task: Task, secret: Secret): Step {
  // A base backup needs all WAL that is written while it runs, so the replication slot must not advance then.
  const mayFree = task.id === status.task_id && admits(view, volume, 'advance of the slot');
  const [oldest = ''] = [status.next_segment, parseFingerprint(status.fingerprint)?.segment].sort();
  const password = Buffer.from(secret.spec.data).toString();
  const settings = { password, logBytes: policy.max_log_size, keepFrom: mayFree ? oldest : '' };
  return { call: { kind: 'examine', task, settings } };
}

/**
 * Records which chain the task continues or starts. From then on, its base backups are stored with this chain, and a
 * receiver may connect to it.
 */
function joinChain(state: State, { target }: BackupPolicy, task: Task, report: Report): Maybe {
  const { view, volume, status, progress, memory } = state;
  if (progress.isJoined) return undefined;
  const own = ownRepository(view, targetNamed(view, target), volume.id);
  const cause = breakOf(state, report, own);
  const hasRest = cause && isUp(view, status.node_id) && memory.shipped !== ALL_SHIPPED;
  const { identity, facts, fingerprint } = report;
  return (
    (hasRest ? once(state, { kind: 'close' }) : undefined) ?? {
      status: {
        ...{ identity, facts, fingerprint, task_id: task.id },
        ...{ generation: volume.generation, target, repository: addressOf(archiveOf(own)) },
        ...replacement(state, report),
        ...(cause && newChain(state, report, cause)),
      },
      progress: { isJoined: true, report: cause ? withoutReceiver(report) : report },
      memory: { isSealed: false, ...(task.id !== status.task_id && { shipped: '' }) },
    }
  );
}

/** What the database has reported about its receiver does not apply to the next receiver. */
const withoutReceiver = (report: Report): Report => ({ ...report, receiver: 'absent' });

function clearLeftNode({ view, volume, status, progress }: State): Maybe {
  for (const nodeId of status.left_nodes) {
    if (!view.nodes.get(nodeId) || !view.backupTargets.byName(status.target))
      return { status: withoutLeftNode(status, nodeId) };
    const isFree = isUp(view, nodeId) && receiversOn(view, volume.id, nodeId).length === 0;
    const wasTried = progress.called.some((call) => call.kind === 'clear' && call.nodeId === nodeId);
    if (isFree && !wasTried) return { call: { kind: 'clear', nodeId } };
  }
  return undefined;
}

function placeReceiver({ view, volume, status }: State, task: Task, report: Report): Maybe {
  const { id: node_id } = nodeForReceiver(view, volume, task, targetNamed(view, status.target));
  if (node_id === status.node_id) return undefined;
  return { status: { ...receiverLeft(status), node_id }, progress: { report: withoutReceiver(report) } };
}

/** A receiver is never updated. It is removed, and the next one starts when its spool volume is free. */
function runReceiver(state: State, database: Task, report: Report, secret: Secret): Maybe {
  const { view, volume, status, now, random } = state;
  const facts = { volumeId: volume.id, status, database, report, secret };
  const { service } = receiverOf(view, volume.id);
  if (service)
    return isMadeFor(service, facts)
      ? undefined
      : { changes: [{ action: 'remove', kind: 'service', object: service }] };
  if (!receiversOn(view, volume.id, status.node_id).every((task) => isTerminal(task.status.state))) return undefined;
  const spec = receiverSpec(archiverOf(status), facts);
  return { changes: creation({ view, now }, newId(random), spec, { author: '', confinement: database.confinement }) };
}

function requestBase(state: State): Maybe {
  const { volume, now, random } = state;
  if (baseDueAt(state, volume) > now) return undefined;
  return {
    changes: [
      updated(withOperation(state, volume, 'urgent backup', { id: newId(random), kind: 'backup', automatic: true })),
    ],
  };
}

function noteReceived(state: State, { receiver, recordEnd }: Report): Maybe {
  if (receiver !== 'current') return undefined;
  const { progress, status } = state;
  return record(state, {
    received_until: rfc3339(progress.began),
    received_position: recordEnd || status.received_position,
  });
}

/** Ships the WAL to the target, unless nothing has changed. */
function ship(state: State, { position, oldest, receiver, logBytes, segmentBytes }: Report): Maybe {
  const { status, memory } = state;
  const catchUp = record(state, allStored(status));
  const isStarting = receiver === 'absent' && status.next_segment >= oldest && status.failure === '';
  if (isStarting && !catchUp) return undefined;
  const content = receiver === 'current' ? `${status.chain} ${status.node_id} ${position}` : '';
  if (content !== '' && content === memory.shipped) return catchUp;
  // A receiver pauses when its spool reaches `logBytes`, so a part must stay well below that size.
  const segmentsMax = Math.ceil(Math.min(limits.archive_part_bytes, logBytes / 4) / segmentBytes);
  return once(state, { kind: 'ship', content, segmentsMax });
}

function shipRest(state: State, hasEnded: boolean): Maybe {
  const { view, status, memory } = state;
  const content = hasEnded ? ALL_SHIPPED : status.task_id;
  const isDue = status.task_id !== '' && isUp(view, status.node_id) && memory.shipped !== content;
  return isDue ? once(state, { kind: 'ship', content }) : undefined;
}

function awaitReceiver(state: State, report: Report): Maybe {
  if (report.receiver === 'current') return undefined;
  if (report.receiver === 'behind') return waiting(state, 'its WAL receiver does not keep up with the database');
  if (state.status.next_segment >= report.oldest) return waiting(state, whyAbsent(state.view, state.volume.id));
  // The database has removed a segment that no receiver has received.
  return { status: newChain(state, report, 'gap'), memory: { waitsSince: undefined }, next: 0 };
}

/** Removes the parts that no base backup needs. */
function tidy(state: State): Maybe {
  const { view, volume, status, progress, memory, monotonic } = state;
  const { at = -Infinity, snapshot } = memory.tidied ?? {};
  const { last_snapshot: last } = volume.backup_status;
  const isDue = snapshot !== last || monotonic - at >= limits.archive_tidy_ms;
  if (!status.has_base || !(isDue || progress.needless) || isAnyRead(view)) return undefined;
  if (progress.needless) return once(state, { kind: 'forget', snapshots: progress.needless });
  const listing = once(state, { kind: 'list' });
  return listing && { ...listing, memory: { tidied: { at: monotonic, snapshot: last } } };
}

/** Whether any restore is running. Restores take no lock, and may read the WAL of another volume. */
const isAnyRead = (view: StoreView): boolean =>
  [...view.volumes.values()].some((volume) => !admits(view, volume, 'removal of WAL'));

const endOnSchedule = ({ progress, now }: State): Step => ({
  memory: { waitsSince: undefined },
  next: Math.max(limits.archive_look_ms, Math.min(progress.began - now, 0) + limits.archive_interval_ms),
});

/** Drops the replication slot. Otherwise the database would keep WAL that nobody reads. */
function release({ view, volume, status: { service, chain } }: State): Maybe {
  if (!volume.in_use || chain === '' || !view.services.byName(service)) return undefined;
  const task = servingTask(view, volume, service);
  return task ? { call: { kind: 'release', task } } : SLEEP;
}
