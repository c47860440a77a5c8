/**
 * Ranks the fallbacks that can replace a volume's true (authoritative) copy when it is lost: the database's standby, a
 * backup, or an older copy. The leader and all advice for users follow this one ranking. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Node, Volume, VolumeCopy } from '../../proto/types.js';
import { isForcingFailover } from './activity.js';
import { isReturned } from './copies.js';
import { restorableOf } from './restorable.js';
import { isClone } from './standby.js';

export type Fallback = {
  /**
   * The time of the fallback's data. Infinity means that it has every confirmed write, and -Infinity that the time is
   * unknown.
   */
  asOf: Millis;
} & (
  | { kind: 'standby' | 'copy'; nodeId: string }
  | { kind: 'former standby'; nodeId: string; name: string }
  | { kind: 'backup' }
);

interface Nodes {
  nodes: { get(id: string): Node | undefined };
}

/** Whether the node of the true copy is down or removed, or no longer has the copy. */
export const isTrueCopyLost = ({ node_id, missing }: Volume, { nodes }: Nodes): boolean =>
  (nodes.get(node_id)?.status.state ?? 'down') === 'down' || missing !== 'present';

/** Returns the fallbacks that can be used now, the newest data first. */
export function fallbacksOf(volume: Volume, { nodes }: Nodes): Fallback[] {
  const copies = volume.copies
    .filter(({ name }) => name === '')
    .reverse()
    .map((copy): Fallback => ({ kind: 'copy', nodeId: copy.node_id, asOf: timeOfCopy(volume, copy) }));
  const clones = volume.copies
    .filter(isClone)
    .reverse()
    .map(({ node_id, name }): Fallback => ({ kind: 'former standby', nodeId: node_id, name, asOf: -Infinity }));
  return [standbyFallback(volume) ?? [], backupFallback(volume) ?? [], copies, clones]
    .flat()
    .filter((each) => each.kind === 'backup' || nodes.get(each.nodeId)?.status.state === 'ready')
    .sort((a, b) => Number(b.asOf > a.asOf) - Number(b.asOf < a.asOf));
}

/** Returns the standby as a fallback, even if its node is down. */
export function standbyFallback(volume: Volume): (Fallback & { nodeId: string }) | undefined {
  const { standby, generation, survey } = volume;
  if (standby?.generation !== generation || survey !== 'done') return undefined;
  const isComplete = ['in_sync', 'stopping', 'promoting'].includes(standby.phase) && !isForcingFailover(volume);
  if (isComplete) return { kind: 'standby', nodeId: standby.node_id, asOf: Infinity };
  const { last_clone: clone } = standby;
  return clone ? { kind: 'standby', nodeId: clone.node_id, asOf: timeOf(clone.complete_until) } : undefined;
}

function backupFallback({ backup_status: status }: Volume): Fallback | undefined {
  const { restored, last_good_at, last_snapshot } = status;
  if (!restored)
    return last_good_at ? { kind: 'backup', asOf: timeOf(restorableOf(status)?.until ?? last_good_at) } : undefined;
  // Until the next backup, another restore would use the same backup as the last restore.
  return {
    kind: 'backup',
    asOf: timeOf(restored.at || (last_snapshot.startsWith(restored.snapshot) ? last_good_at : '')),
  };
}

/**
 * For copies with these causes, `since` is when the managers discovered the copy, and not when it stopped being the
 * true copy.
 */
const DISCOVERED: readonly VolumeCopy['cause'][] = ['found', 'guessed', 'replica', 'written'];

function timeOfCopy(volume: Volume, copy: VolumeCopy): Millis {
  if (isReturned(volume, copy)) return Infinity;
  return copy.undated || DISCOVERED.includes(copy.cause) ? -Infinity : timeOf(copy.since);
}

const timeOf = (time: string): Millis => (time === '' ? -Infinity : parseTime(time));
