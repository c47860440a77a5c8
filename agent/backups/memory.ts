/** Sizes restic's container by its host's memory, and says how long a backup may wait for memory. */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { NodeCallRequest } from '../../model/volume/calls/calls.js';

/** The rest is for Go's runtime, and for the files that the kernel caches. */
const HEAP_SHARE = 0.75;

/**
 * restic is killed above `limitBytes`, so that follows only the size of the host: a backup must not fail because tasks
 * happen to be busy. Above `heapBytes`, it only collects garbage sooner, so that also follows what is available now.
 */
export function computeResticMemory(
  host: { totalBytes: number; availableBytes: number },
  { isHeld }: { isHeld: boolean },
): { limitBytes: number; heapBytes: number } {
  const share = isHeld ? limits.held_restic_memory_share : limits.restic_memory_share;
  const limitBytes = Math.min(limits.restic_memory_bytes, Math.floor(share * host.totalBytes));
  const available = Math.max(limits.restic_heap_bytes_min, host.availableBytes / 2);
  return { limitBytes, heapBytes: Math.floor(Math.min(HEAP_SHARE * limitBytes, available)) };
}

/** Undefined: the default of the memory gate. A wait would prolong a stop of tasks, or the locks of a `before` hook. */
export function chooseMemoryWait({
  source,
  before,
  isDeferrable,
}: Pick<NodeCallRequest<'backup-store'>, 'source' | 'before' | 'isDeferrable'>): Millis | undefined {
  if (before || (source.kind === 'files' && source.atRest)) return 0;
  return isDeferrable ? Infinity : undefined;
}
