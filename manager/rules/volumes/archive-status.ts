/**
 * Pure updates of the status of a database's WAL archive, which is part of its volume's record. A "receiver" streams
 * the WAL to another node, from where it is stored in the backup target. A "chain" is one unbroken history of WAL. It
 * can be restored once it has a base backup.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import type { BaseBackup } from '../../../model/volume/calls/backup.js';
import { makeArchiveStatus } from '../../../proto/blank.js';
import type { ArchiveStatus, Volume } from '../../../proto/types.js';
import { computeWaitEnd } from '../tasks/wait.js';
import type { StoreMoment } from '../../store/types.js';

const EMPTY_STATUS = makeArchiveStatus();

export const getArchiveStatus = ({ backup_status: { archive } }: Volume): ArchiveStatus => archive ?? EMPTY_STATUS;

export const withArchive = (volume: Volume, change: Partial<ArchiveStatus> | null): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, archive: change && { ...getArchiveStatus(volume), ...change } },
});

/** Returns the changed fields for when the backup target has all WAL that the receiver is known to have. */
export const markAllStored = (status: ArchiveStatus): Partial<ArchiveStatus> => ({
  stored_until: status.received_until || status.stored_until,
  stored_position: status.received_position || status.stored_position,
});

/** Clears the alert that the volume now contains a different database. */
export const withDatabaseAccepted = (volume: Volume): Volume =>
  volume.backup_status.archive ? withArchive(volume, { replaced_at: '', replaced_system: '' }) : volume;

/**
 * Returns the volume after a user has put other data into it. This clears what is recorded about the database
 * (`identity` and `facts`), so whatever database the volume has now starts a new chain.
 */
export const withChainEnded = (volume: Volume, reason: string): Volume =>
  volume.backup_status.archive
    ? withArchive(volume, { identity: '', facts: {}, has_base: false, began_because: reason })
    : volume;

/**
 * Returns the volume after a backup. If that is a base backup of the current chain, the chain becomes restorable, which
 * ends any gap in the archive's coverage (`gap_since`).
 */
export function withBaseBackup(volume: Volume, base: BaseBackup | undefined): Volume {
  const { chain, restorable_from: from } = getArchiveStatus(volume);
  if (base?.chain !== chain) return volume;
  return withArchive(volume, { has_base: true, gap_since: '', restorable_from: from || base.ended });
}

/**
 * Keeps the chain after the volume was moved to another node. A chain normally ends when the volume's `generation`
 * rises, since that means different data. But a move raises the generation without changing the data.
 */
export const withSameChain = (before: Volume, moved: Volume): Volume =>
  before.backup_status.archive?.generation === before.generation
    ? withArchive(moved, { generation: moved.generation })
    : moved;

/**
 * Returns the changed fields for when the receiver leaves its node. The WAL position is cleared, since the next
 * receiver does not have that WAL. `left_nodes` lists the nodes that still have the volume of an earlier receiver.
 */
export const markReceiverLeft = ({ node_id, left_nodes }: ArchiveStatus): Partial<ArchiveStatus> => ({
  node_id: '',
  received_until: '',
  received_position: '',
  left_nodes: node_id === '' ? left_nodes : [...left_nodes, node_id],
});

export const withoutLeftNode = ({ left_nodes }: ArchiveStatus, nodeId: string): Partial<ArchiveStatus> => ({
  left_nodes: left_nodes.filter((id) => id !== nodeId),
});

/**
 * Returns when to attempt the chain's first base backup next. Returns Infinity if the chain has one, or if the volume
 * cannot be backed up now. Unlike a scheduled backup, it is retried indefinitely.
 */
export function computeBaseBackupDueTime({ view, now }: StoreMoment, volume: Volume): Millis {
  const { has_base, began_at } = getArchiveStatus(volume);
  if (has_base || !volumeAllows(view, volume, 'urgent backup')) return Infinity;
  const attempts = volume.history.filter(({ kind, requested_at }) => kind === 'backup' && requested_at >= began_at);
  const last = attempts.at(-1);
  const backoff = limits.backup_retry_ms.slice(0, attempts.length).at(-1) ?? 0;
  return last ? computeWaitEnd(parseTime(last.ended_at), backoff, now) : now;
}
