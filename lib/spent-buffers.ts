/**
 * Frees the buffers of a long stream early. They are outside of the heap, and a stream creates little else. So V8 lets
 * tens of megabytes of them pile up, and then collects the whole heap.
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
