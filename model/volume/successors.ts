/**
 * A copy of a volume that another has replaced keeps a "notice" on its disk, which names that other copy: its
 * "successor". The notice outlives the cluster store, so a new swarm or restored managers do not start a task on the
 * replaced copy. Pure.
 */
import { formatRfc3339, parseTime } from '../../lib/clock.js';
import type { CopySuccessor, Volume, VolumeCopy } from '../../proto/types.js';
import { withEpoch } from './marks.js';

/** The length of the longest host name. Marks are shorter. */
const TEXT_MAX = 255;

/** A notice comes from a file or from a worker. A field that is damaged becomes "", and the notice still counts. */
export function parseNotice(value: unknown): CopySuccessor {
  const readText = (key: keyof CopySuccessor): string => {
    const text = (value as Partial<Record<string, unknown>> | null)?.[key];
    return typeof text === 'string' && text.length <= TEXT_MAX && !/[\p{C}"]/u.test(text) ? text : '';
  };
  const readTime = (key: keyof CopySuccessor): string => {
    const time = parseTime(readText(key));
    return Number.isNaN(time) ? '' : formatRfc3339(time);
  };
  return {
    node: readText('node'),
    mark: readText('mark'),
    since: readTime('since'),
    settled_at: readTime('settled_at'),
  };
}

/** Whether the record has no true copy, because the copies that it knows say that they were replaced. */
export const awaitsSuccessor = ({ node_id, copies }: Volume): boolean =>
  node_id === '' && copies.some(({ successor }) => successor !== null);

/** Returns the copies that say that they were replaced, the one that was replaced last first. */
export const listReplacedCopies = ({ copies }: Volume): (VolumeCopy & { successor: CopySuccessor })[] =>
  copies
    .flatMap(({ successor, ...copy }) => (successor ? { ...copy, successor } : []))
    .sort((a, b) => b.successor.since.localeCompare(a.successor.since));

/**
 * Whether the notice names the copy with this mark on the node with this name. Node ids do not outlive a swarm. The name
 * alone does not do for a copy without a mark, which somebody may have made by hand.
 */
export function isNamedSuccessor(successor: CopySuccessor, nodeName: string, mark: string): boolean {
  if (mark !== '' && withEpoch(mark, 0) === withEpoch(successor.mark, 0)) return true;
  return nodeName === successor.node && (mark !== '' || successor.mark === '');
}

/**
 * Returns the record after the copies that name its true copy, on the node `nodeName`, have become stale. A copy with
 * writes that its successor lacks stays split.
 */
export function withPredecessorsSettled(volume: Volume, nodeName: string): Volume {
  const settle = (copy: VolumeCopy): VolumeCopy => {
    const { successor } = copy;
    if (!successor?.settled_at || withEpoch(successor.mark, 0) !== withEpoch(volume.mark, 0)) return copy;
    if (!isNamedSuccessor(successor, nodeName, volume.mark)) return copy;
    const { since, settled_at } = successor;
    return { ...copy, state: 'stale', cause: 'forked', since: since || settled_at, settled_at, successor: null };
  };
  return volume.node_id === '' ? volume : { ...volume, copies: volume.copies.map(settle) };
}
