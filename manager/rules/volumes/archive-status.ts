/** How the archive of a volume's log changes in its record. Pure. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { admits } from '../../../model/volume/arbiter.js';
import type { Base } from '../../../model/volume/calls/backup.js';
import { makeArchiveStatus } from '../../../proto/blank.js';
import type { ArchiveStatus, Volume } from '../../../proto/types.js';
import type { Moment } from '../tasks/plan.js';
import { waitsUntil } from '../tasks/wait.js';

const BLANK = makeArchiveStatus();

export const statusOf = ({ backup_status: { archive } }: Volume): ArchiveStatus => archive ?? BLANK;

export const withArchive = (volume: Volume, change: Partial<ArchiveStatus> | null): Volume => ({
  ...volume,
  backup_status: { ...volume.backup_status, archive: change && { ...statusOf(volume), ...change } },
});

/** Returns the fields after the target has got all that the receiver is known to have. */
export const allStored = (status: ArchiveStatus): Partial<ArchiveStatus> => ({
  stored_until: status.received_until || status.stored_until,
  stored_position: status.received_position || status.stored_position,
});

/** Ends the alert about another database in the volume. */
export const withDatabaseAccepted = (volume: Volume): Volume =>
  volume.backup_status.archive ? withArchive(volume, { replaced_at: '', replaced_system: '' }) : volume;

/** Returns the volume after a user has put other data into it. Whatever database that is, it begins a new chain. */
export const withChainEnded = (volume: Volume, because: string): Volume =>
  volume.backup_status.archive
    ? withArchive(volume, { identity: '', facts: {}, has_base: false, began_because: because })
    : volume;

/** Returns the volume after a backup. */
export function withBase(volume: Volume, base: Base | undefined): Volume {
  const { chain, restorable_from: from } = statusOf(volume);
  if (base?.chain !== chain) return volume;
  return withArchive(volume, { has_base: true, gap_since: '', restorable_from: from || base.ended });
}

/** A move changes the generation, but not the data. So the chain continues. */
export const withSameChain = (before: Volume, moved: Volume): Volume =>
  before.backup_status.archive?.generation === before.generation
    ? withArchive(moved, { generation: moved.generation })
    : moved;

/** Clears the WAL position when the receiver leaves its node: the next receiver does not have that WAL. */
export const receiverLeft = ({ node_id, left_nodes }: ArchiveStatus): Partial<ArchiveStatus> => ({
  node_id: '',
  received_until: '',
  received_position: '',
  left_nodes: node_id === '' ? left_nodes : [...left_nodes, node_id],
});

export const withoutLeftNode = ({ left_nodes }: ArchiveStatus, nodeId: string): Partial<ArchiveStatus> => ({
  left_nodes: left_nodes.filter((id) => id !== nodeId),
});

/** Returns when the chain's first base backup is tried next. Unlike a scheduled run, it is never given up. */
export function baseDueAt({ view, now }: Moment, volume: Volume): Millis {
  const { has_base, began_at } = statusOf(volume);
  if (has_base || !admits(view, volume, 'urgent backup')) return Infinity;
  const tries = volume.history.filter(({ kind, requested_at }) => kind === 'backup' && requested_at >= began_at);
  const last = tries.at(-1);
  const pause = limits.backup_retry_ms.slice(0, tries.length).at(-1) ?? 0;
  return last ? waitsUntil(parseTime(last.ended_at), pause, now) : now;
}
