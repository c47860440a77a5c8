/** Sizes restic's container by its host's memory. */
import { limits } from '../../lib/limits.js';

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
