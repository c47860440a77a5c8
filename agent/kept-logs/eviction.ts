/**
 * A node retains its tasks' log lines in a local database, in compressed blocks. This file chooses the blocks to evict
 * when that database exceeds its size limit. It also merges "gaps": records of a period in which a service's lines were
 * lost, and why. `first` and `last` are the timestamps that bound a block or a gap. Pure.
 */
import { limits } from '../../lib/limits.js';
import type { LogGap } from '../../proto/gen/swarm/v1/LogGap.js';
import type { KeptLogOrigin, StampRange } from './block.js';

/** The index entry ("head") of a stored block. */
export interface BlockHead extends StampRange {
  /**
   * The service's name and an increasing number, so that a service's blocks are adjacent in the database, oldest first.
   */
  id: string;
  /** The task that wrote the lines. Has `requests` set if the lines are the reverse proxy's request log instead. */
  origin: KeptLogOrigin;
  count: number;
  /** `size` is the block's length in bytes before compression, and `stored` after. */
  size: number;
  stored: number;
}

export interface KeptLogGap extends StampRange, Pick<KeptLogOrigin, 'service_name' | 'stack' | 'requests'> {
  cause: LogGap['cause'];
}

/**
 * What a block's index entry is assumed to cost on disk and in memory. Counting it also limits the number of entries.
 */
const INDEX_ENTRY_BYTES = 2048;
export const estimateBlockBytes = (head: BlockHead): number => head.stored + INDEX_ENTRY_BYTES;

/**
 * Returns the blocks to evict in order to free `excess` bytes. Each is the oldest block of the service that then uses
 * the most space.
 */
export function selectBlocksToEvict(heads: readonly BlockHead[], excess: number): BlockHead[] {
  const services = [...Map.groupBy(heads, (head) => head.origin.service_name).values()].map((serviceHeads) => ({
    newestFirst: serviceHeads.toReversed(),
    bytes: serviceHeads.reduce((sum, head) => sum + estimateBlockBytes(head), 0),
  }));
  const evicted: BlockHead[] = [];
  for (let remaining = excess; remaining > 0 && evicted.length < heads.length;) {
    const largest = services.reduce((a, b) => (b.bytes > a.bytes ? b : a));
    const head = largest.newestFirst.pop();
    if (!head) break;
    evicted.push(head);
    largest.bytes -= estimateBlockBytes(head);
    remaining -= estimateBlockBytes(head);
  }
  return evicted;
}

export const createGap = (
  { service_name, stack, requests }: KeptLogOrigin,
  { first, last }: StampRange,
  cause: KeptLogGap['cause'],
): KeptLogGap => ({
  ...{ service_name, stack, requests },
  ...{ first, last, cause },
});

/**
 * Gaps of one service and cause are merged when they overlap or become too many, so that no loss is forgotten. Gaps
 * from evictions are always merged.
 */
export function mergeGaps(gaps: readonly KeptLogGap[], added: readonly KeptLogGap[]): KeptLogGap[] {
  const groups = Map.groupBy([...gaps, ...added], (gap) =>
    [gap.service_name, gap.stack, gap.requests, gap.cause].join(),
  );
  const merged = [...groups.values()].flatMap((group) => {
    const sorted = group.toSorted((a, b) => (a.first < b.first ? -1 : 1));
    const disjoint: KeptLogGap[] = [];
    sorted.forEach((gap, i) => {
      const previous = disjoint.at(-1);
      const isOverLimit = sorted.length - i >= limits.log_gaps_of_service_max;
      if (!previous || (gap.first > previous.last && gap.cause !== 'evicted' && !isOverLimit))
        disjoint.push({ ...gap });
      else if (gap.last > previous.last) previous.last = gap.last;
    });
    return disjoint;
  });
  return merged.sort((a, b) => (a.last < b.last ? -1 : 1)).slice(-limits.log_gaps_max);
}
