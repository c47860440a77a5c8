/**
 * Decides how many helper programs run at once on this node: restic's commands, and builds. Together they would push a
 * small host out of memory, while a host with room delays none of them.
 */
import { readFileSync } from 'node:fs';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { raceWithAbort } from '../lib/timeout.js';
import { parseMeminfo } from './usage/proc.js';

/** Tasks may free memory at any time, and the kernel has no event for that. */
const RECHECK_MS: Millis = 1_000;

export interface MemoryGateRequest {
  /**
   * After this time, the work starts although memory is short. The default suits work for which a user or a timeout
   * waits.
   */
  maxWait?: Millis | undefined;
  signal: AbortSignal;
}

interface Waiter {
  isDeferrable: boolean;
  start: () => void;
}

export class MemoryGate {
  readonly readAvailableBytes: () => number;
  readonly #clock: Clock;
  readonly #running = new Set<Waiter>();
  readonly #waiting = new Set<Waiter>();
  #cancelRecheck: Cancel | undefined;

  constructor(clock: Clock, readAvailableBytes = readAvailableMemory) {
    this.#clock = clock;
    this.readAvailableBytes = readAvailableBytes;
  }

  /** Resolves when the helper may start, with the function to call at its end. That may be called more than once. */
  async enter({ maxWait = limits.helper_wait_ms, signal }: MemoryGateRequest): Promise<Cancel> {
    signal.throwIfAborted();
    const isDeferrable = maxWait === Infinity;
    const started = Promise.withResolvers<void>();
    const waiter: Waiter = {
      isDeferrable,
      start: () => {
        this.#waiting.delete(waiter);
        this.#running.add(waiter);
        started.resolve();
      },
    };
    const leave = (): void => {
      this.#waiting.delete(waiter);
      this.#running.delete(waiter);
      this.#admit();
    };
    this.#waiting.add(waiter);
    this.#admit();
    const cancelTimeout = isDeferrable ? undefined : this.#clock.after(maxWait, waiter.start);
    try {
      await raceWithAbort(started.promise, signal);
      return leave;
    } catch (error) {
      leave();
      throw error;
    } finally {
      cancelTimeout?.();
    }
  }

  #admit(): void {
    this.#cancelRecheck?.();
    for (const waiter of [...this.#waiting].sort((a, b) => Number(a.isDeferrable) - Number(b.isDeferrable))) {
      if (!this.#hasRoom()) break;
      waiter.start();
    }
    if (this.#waiting.size > 0) this.#cancelRecheck = this.#clock.after(RECHECK_MS, () => this.#admit());
  }

  /** A running helper counts in full, since it may not have taken its memory yet. One helper may always run. */
  #hasRoom(): boolean {
    const { size } = this.#running;
    return size === 0 || this.readAvailableBytes() >= (size + 1) * limits.helper_memory_bytes;
  }
}

function readAvailableMemory(): number {
  const { size, used } = parseMeminfo(readFileSync('/proc/meminfo', 'latin1'));
  return size - used;
}
