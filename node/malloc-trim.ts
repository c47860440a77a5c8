/**
 * Returns free memory of `malloc` to the kernel while the daemon is idle. glibc does that by itself only at the top of
 * a heap, so the daemon would keep what its busiest moment needed: for compiling, for buffers, and for connections.
 */
import { BackgroundWorker } from '../lib/background-worker.js';
import type { Clock, Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';

export const TRIM_INTERVAL: Millis = 30_000;
/** A busier daemon would soon need the memory again, and a trim blocks its event loop. */
const IDLE_UTILIZATION_MAX = 0.25;

interface MallocTrimmerOptions {
  clock: Clock;
  log: Log;
  /** Returns the part of the time since the last call in which the event loop was busy. */
  readUtilization?: () => number;
  loadTrim?: () => Promise<() => void>;
}

/** Rejects if Node.js was built without FFI, or if the C library lacks the function, as musl does. */
export async function loadMallocTrim(): Promise<() => void> {
  const { dlopen } = await import('node:ffi');
  const { functions } = dlopen(null, { malloc_trim: { arguments: ['uint64'], return: 'int32' } });
  return () => void functions.malloc_trim(0n);
}

function createUtilizationMeter(): () => number {
  let previous = performance.eventLoopUtilization();
  return () => {
    const current = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(current, previous);
    previous = current;
    return utilization;
  };
}

export function startMallocTrimmer(options: MallocTrimmerOptions): BackgroundWorker {
  const { clock, log, readUtilization = createUtilizationMeter(), loadTrim = loadMallocTrim } = options;
  let trim: (() => void) | undefined;
  return new BackgroundWorker({
    clock,
    run: async () => {
      if (readUtilization() > IDLE_UTILIZATION_MAX) return TRIM_INTERVAL;
      try {
        trim ??= await loadTrim();
        trim();
        return TRIM_INTERVAL;
      } catch (error) {
        log.info({ err: getErrorMessage(error) }, 'swarmd cannot return free memory to the kernel');
        return 'idle';
      }
    },
  }).start(TRIM_INTERVAL);
}
