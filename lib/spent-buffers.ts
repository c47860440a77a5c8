/**
 * Frees the buffers of a long stream early, by triggering a minor garbage collection. Buffers are outside the heap, and
 * a stream allocates little else. So V8 would let tens of megabytes of them pile up, and then collect the whole heap.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const BYTES_MAX = 8 * 2 ** 20;

type Collect = (options: { type: 'minor' }) => void;
let collect: Collect | undefined;
let bytes = 0;

/** Counts a buffer that will be garbage soon. */
export function noteSpent({ length }: Buffer): void {
  bytes += length;
  if (bytes < BYTES_MAX) return;
  bytes = 0;
  if (!collect) {
    setFlagsFromString('--expose-gc'); // only new contexts get the function
    collect = runInNewContext('gc') as Collect;
  }
  collect({ type: 'minor' });
}
