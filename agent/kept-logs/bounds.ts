/**
 * Chooses the blocks of log lines to evict when the store exceeds its size limit, and merges gaps. A gap records a
 * period in which a service's lines were lost, and why. Pure.
 */
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import type { LogGap } from '../../proto/gen/swarm/v1/LogGap.js';
import type { Origin, Span } from './block.js';

/** The index entry of a stored block. */
export interface Head extends Span {
  /**
   * The service's name and an increasing number, so that a service's blocks are adjacent in the database, oldest first.
   */
  id: string;
  origin: Origin;
  count: number;
  /** `size` is the block's length in bytes before compression, and `stored` after. */
  size: number;
  stored: number;
}

export interface Gap extends Span, Pick<Origin, 'service_name' | 'stack' | 'requests'> {
  cause: LogGap['cause'];
}

/** What a block's head is assumed to cost on disk and in memory. Counting it also limits the number of heads. */
const HEAD_BYTES = 2048;
export const bytesOf = (head: Head): number => head.stored + HEAD_BYTES;

/**
 * Returns the blocks to evict in order to free `excess` bytes. Each is the oldest block of the service that then uses
 * the most space.
 */
export function toEvict(heads: readonly Head[], excess: number): Head[] {
  const services = [...groupBy(heads, (head) => head.origin.service_name).values()].map((own) => ({
    newestFirst: own.toReversed(),
    bytes: own.reduce((sum, head) => sum + bytesOf(head), 0),
  }));
  const evicted: Head[] = [];
  for (let left = excess; left > 0 && evicted.length < heads.length;) {
    const largest = services.reduce((one, other) => (other.bytes > one.bytes ? other : one));
    const head = largest.newestFirst.pop();
    if (!head) break;
    evicted.push(head);
    largest.bytes -= bytesOf(head);
    left -= bytesOf(head);
  }
  return evicted;
}

export const gapOf = ({ service_name, stack, requests }: Origin, { first, last }: Span, cause: Gap['cause']): Gap => ({
  ...{ service_name, stack, requests },
  ...{ first, last, cause },
});

/** Gaps of one service and cause are merged when they overlap or become too many, so that no loss is forgotten. */
export function withGaps(gaps: readonly Gap[], more: readonly Gap[]): Gap[] {
  const kinds = groupBy([...gaps, ...more], (gap) => [gap.service_name, gap.stack, gap.requests, gap.cause].join());
  const joined = [...kinds.values()].flatMap((alike) => {
    const sorted = alike.toSorted((a, b) => (a.first < b.first ? -1 : 1));
    const apart: Gap[] = [];
    sorted.forEach((gap, i) => {
      const before = apart.at(-1);
      const isOld = sorted.length - i >= limits.log_gaps_of_service_max;
      if (!before || (gap.first > before.last && gap.cause !== 'evicted' && !isOld)) apart.push({ ...gap });
      else if (gap.last > before.last) before.last = gap.last;
    });
    return apart;
  });
  return joined.sort((a, b) => (a.last < b.last ? -1 : 1)).slice(-limits.log_gaps_max);
}
