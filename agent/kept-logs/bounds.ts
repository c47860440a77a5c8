/** What goes when the lines exceed their bounds, and the gaps that report it. Pure. */
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import type { LogGap } from '../../proto/gen/swarm/v1/LogGap.js';
import type { Origin, Span } from './block.js';

/** Describes a stored block. */
export interface Head extends Span {
  /** The service's name and a rising number, so that a service's blocks lie together, oldest first. */
  id: string;
  origin: Origin;
  count: number;
  /** Before and after compression. */
  size: number;
  stored: number;
}

export interface Gap extends Span, Pick<Origin, 'service_name' | 'stack' | 'requests'> {
  cause: LogGap['cause'];
}

/** For the head, on the disk and in memory. It also bounds the number of heads. */
const HEAD_BYTES = 2048;
export const bytesOf = (head: Head): number => head.stored + HEAD_BYTES;

/** Returns the blocks to evict so that `excess` bytes go: always the oldest of the service that has the most. */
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

/** Adds gaps. Those of one service and cause are joined when they overlap or become too many, so none is forgotten. */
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
