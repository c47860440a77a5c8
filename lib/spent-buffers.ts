/**
 * Frees the buffers of a long stream early, by triggering a minor garbage collection. Buffers are outside the heap, and
 * a stream allocates little else. So V8 would let tens of megabytes of them pile up, and then collect the whole heap.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const GC_THRESHOLD_BYTES = 8 * 2 ** 20;

type CollectGarbage = (options: { type: 'minor' }) => void;
let collectGarbage: CollectGarbage | undefined;
let spentBytes = 0;

/** Counts a buffer that will be garbage soon. */
export function trackSpentBuffer({ length }: Buffer): void {
  spentBytes += length;
  if (spentBytes < GC_THRESHOLD_BYTES) return;
  spentBytes = 0;
  if (!collectGarbage) {
    setFlagsFromString('--expose-gc'); // only new contexts get the function
    collectGarbage = runInNewContext('gc') as CollectGarbage;
  }
  collectGarbage({ type: 'minor' });
}
