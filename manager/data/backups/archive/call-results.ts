/**
 * Part of the leader's loop that archives a database's WAL: decides the step that follows the result or the failure of
 * a call to a node. A "receiver" service streams the WAL to another node, which ships it to the backup target in pieces
 * ("parts"). A "chain" is one unbroken history of WAL, and a "fingerprint" is a checksum that proves that history.
 * Pure.
 */
import { parseTime } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { truncateToBytes } from '../../../../lib/truncate.js';
import { listPartsSinceBase } from '../../../../model/volume/archive.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { BaseBackup } from '../../../../model/volume/calls/backup.js';
import { markAllStored, withoutLeftNode } from '../../../rules/volumes/archive-status.js';
import { findServingTask } from '../backup-plan.js';
import { startNewChain } from './chain.js';
import { getReceiverName } from './receiver.js';
import type { ArchiveCall, ArchiveCallResult, ArchiveState, ArchiveStep } from './state.js';

/**
 * The calls: `seal` fingerprints the WAL of a terminated task, `examine` queries the database, `ship` stores WAL,
 * `close` stores the end of an old chain, `clear` cleans up the node of an earlier receiver, `list` and `forget` find
 * and delete obsolete parts, and `release` drops the replication slot.
 *
 * In the returned step, `status` changes the stored status of the archive, while `progress` and `memory` change what
 * the loop remembers. `next` is the delay until the next reconciliation.
 */
export function handleCallResult(state: ArchiveState, outcome: ArchiveCallResult): ArchiveStep {
  const { status } = state;
  switch (outcome.kind) {
    case 'seal': {
      const { fingerprint } = outcome.result;
      return { ...(fingerprint > status.fingerprint && { status: { fingerprint } }), memory: { isSealed: true } };
    }
    case 'examine':
      return 'awaits' in outcome.result
        ? waitOrFail(state, outcome.result.awaits)
        : { progress: { report: outcome.result } };
    case 'ship':
      return handleShipResult(state, outcome);
    case 'clear':
      return { status: withoutLeftNode(status, outcome.nodeId) };
    case 'list':
      return handleListResult(state, outcome);
    case 'release':
      return { status: { chain: '', identity: '', fingerprint: '', task_id: '', gap_since: '', replaced_at: '' } };
    case 'close':
    case 'forget':
      return {};
  }
}

/**
 * Whether a failure of the call can be ignored. The next `ship` call also stores the end of an old chain, and obsolete
 * parts only take up space until the next cleanup.
 */
export const isBestEffortCall = ({ kind }: ArchiveCall): boolean =>
  kind === 'close' || kind === 'list' || kind === 'forget';

/** `call` is undefined if a decision or a write has failed, rather than a call. */
export function handleCallFailure(
  { view, volume, progress: { task } }: ArchiveState,
  reason: string,
  call?: ArchiveCall,
): ArchiveStep {
  if (call && isBestEffortCall(call)) return {};
  if (call?.kind === 'clear') return { progress: { failure: truncateReason(reason) } };
  // Without the fingerprint (a checksum of the WAL), nothing proves that the next task continues the chain. So the
  // database's `identity` is cleared, which makes a new chain begin.
  if (call?.kind === 'seal')
    return task ? { status: { identity: '', began_because: truncateReason(reason) }, memory: { isSealed: true } } : {};
  // Commands fail when their task stops. That is not an error, so just reconcile again.
  if (task && findServingTask(view, volume, task.service_name)?.id !== task.id) return { next: 0 };
  return createFailureStep(reason);
}

/** Polls again soon, or fails after a timeout. A database and its receiver may take some time to start. */
export function waitOrFail({ memory, monotonic }: ArchiveState, reason: string): ArchiveStep {
  const { waitsSince = monotonic } = memory;
  const isWithinTimeout = monotonic - waitsSince < limits.archive_patience_ms;
  return isWithinTimeout ? { memory: { waitsSince }, next: limits.archive_look_ms } : createFailureStep(reason);
}

const truncateReason = (reason: string): string => truncateToBytes(reason, limits.status_text_bytes_max);
const createFailureStep = (reason: string): ArchiveStep => ({
  status: { failure: truncateReason(reason) },
  next: limits.archive_interval_ms,
});

function handleShipResult(
  state: ArchiveState,
  { content, result }: Extract<ArchiveCallResult, { kind: 'ship' }>,
): ArchiveStep {
  const { report } = state.progress;
  if (report?.receiver === 'current') {
    // The receiver has all of the database's WAL (it is 'current'). If it still lacks WAL that the backup target has
    // (`lacksArchived`), the database lacks that WAL too. The database has then gone back in time, and a new chain must
    // begin.
    if (result.lacksArchived) return { status: startNewChain(state, report, 'rewound'), next: 0 };
    if (result.next < report.segment)
      return createFailureStep(
        `the WAL receiver's volume lacks segments that the database has sent. For a new receiver, use "swarm service rm ${getReceiverName(state.volume.id)}"`,
      );
  }
  const status = { next_segment: result.next, ...markAllStored(state.status) };
  return { ...(result.next !== '' && { status }), memory: { shipped: content } };
}

/**
 * Handles the list of what the backup target has. Notes the obsolete parts for deletion, and the
 * earliest time that can be restored.
 */
function handleListResult(
  { volume, status, now }: ArchiveState,
  { result }: Extract<ArchiveCallResult, { kind: 'list' }>,
): ArchiveStep {
  const { chain } = status;
  const baseBackups = result.backups.flatMap(({ base }) => base ?? []);
  const obsolete = listObsoleteParts(result.parts, baseBackups, chain).map(({ snapshot }) => snapshot);
  // A restore uses the last base backup that is not suspect. After the managers were restored from a backup, that base
  // backup may belong to a chain that they no longer know.
  const lastGoodBackup = result.backups.findLast(({ time, suspect }) => !suspect && parseTime(time) <= now);
  const { last_good_at: lastGoodAt, last_snapshot: snapshot, suspect } = volume.backup_status;
  const hasLaterBackupOfOtherChain =
    lastGoodBackup &&
    lastGoodBackup.base?.chain !== chain &&
    lastGoodBackup.snapshot !== snapshot &&
    lastGoodBackup.time > lastGoodAt &&
    !suspect;
  if (hasLaterBackupOfOtherChain)
    return { status: { has_base: false, began_because: 'the target has a later backup of other data' } };
  return {
    status: { restorable_from: baseBackups.find((base) => base.chain === chain)?.ended ?? '' },
    ...(obsolete.length > 0 && { progress: { obsoleteParts: obsolete } }),
  };
}

/**
 * Returns the parts of the archive that are no longer needed. The WAL of a chain (one unbroken history) is kept from
 * its oldest base backup on. `chain` is the current chain, which is kept even without a base backup, since its first
 * one may still be running.
 */
export function listObsoleteParts(
  parts: readonly ArchivePart[],
  baseBackups: readonly BaseBackup[],
  chain: string,
): ArchivePart[] {
  /** For each chain, the first WAL segment that is still needed. "" keeps the whole chain. */
  const chainStarts = [...Map.groupBy(baseBackups, (base) => base.chain)].map(([chain, chainBases]) => ({
    chain,
    first: chainBases.map(({ first }) => first).sort()[0] ?? '',
  }));
  if (!baseBackups.some((base) => base.chain === chain)) chainStarts.push({ chain, first: '' });
  const needed = new Set(chainStarts.flatMap((start) => listPartsSinceBase(start, parts)));
  return parts.filter((part) => !needed.has(part));
}
