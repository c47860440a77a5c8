/**
 * The background loop of a component of the agent or the daemon. As with a reconciler of controller-runtime, each run
 * returns when the next run is due. The leader's loops, which have a queue of keys, use `KeyedLoop` instead.
 *
 * Runs never overlap, and never begin synchronously inside the call that requests them. A run handles the failures that
 * it expects. If it throws, the error goes to the callers of `wakeAndWait`. Without such a caller, the error is an
 * unhandled rejection, which ends the daemon.
 */
import { once } from 'node:events';
import { must } from './assert.js';
import type { Backoff } from './backoff.js';
import type { Cancel, Clock, Millis } from './clock.js';
import { SingleFlight } from './single-flight.js';

/** When to run next: after a delay, at once (`now`), or only after a wake (`idle`). A wake also ends a delay. */
export type NextRun = Millis | 'now' | 'idle';

/** `signal` is aborted when the worker is stopped. */
type RunFunction<Result> = (signal: AbortSignal) => Result | Promise<Result>;

export type BackgroundWorkerOptions = {
  clock: Clock;
  /** Stops the worker when it is aborted. */
  signal?: AbortSignal;
} & (
  | { run: RunFunction<NextRun>; backoff?: never }
  /** `retry` waits for the backoff's next delay. A delay or `idle` counts as a success, and resets the backoff. */
  | { run: RunFunction<NextRun | 'retry'>; backoff: Backoff }
);

export class BackgroundWorker {
  readonly #options: BackgroundWorkerOptions;
  readonly #runs = new SingleFlight(() => this.#run());
  readonly #stopping = new AbortController();
  #state: 'new' | 'idle' | 'due' | 'running' | 'delayed' = 'new';
  #cancelTimer: Cancel | undefined;

  constructor(options: BackgroundWorkerOptions) {
    this.#options = options;
    if (options.signal?.aborted) this.#stopping.abort();
    options.signal?.addEventListener('abort', () => void this.stop(), { once: true });
  }

  /** Aborted when the worker is stopped. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }
  /** Whether the worker has started, and no run is in progress or scheduled. */
  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  /** Schedules the first run. Wakes before this call are ignored, and so are further calls. */
  start(first: NextRun = 'now'): this {
    if (this.#state === 'new') this.#schedule(first);
    return this;
  }
  /** Starts the worker, and stops it when `signal` is aborted. Resolves when it has stopped. */
  async runUntil(signal: AbortSignal): Promise<void> {
    if (!signal.aborted) {
      signal.addEventListener('abort', () => void this.stop(), { once: true });
      this.start();
      await once(signal, 'abort');
    }
    await this.stop();
  }
  /** Stops the worker permanently. Resolves when the run in progress has ended. */
  stop(): Promise<void> {
    this.#stopping.abort();
    this.#cancelTimer?.();
    return this.settled();
  }

  /** Requests a run as soon as possible. Requests are coalesced: any number of them during a run cause one more run. */
  wake(): void {
    void this.wakeAndWait();
  }
  /** Like `wake`. Resolves when the requested run has ended, or was skipped because the worker is not running. */
  async wakeAndWait(): Promise<void> {
    if (this.#state === 'new') return;
    this.#state = 'due';
    await this.#runs.request(); // awaited for a new promise: `settled` marks the shared one as handled
  }
  /** Resolves when the runs that are in progress or requested have ended. Does not wait for a delay. */
  settled(): Promise<void> {
    return this.#runs.settled();
  }

  async #run(): Promise<void> {
    const { run, backoff } = this.#options;
    this.#cancelTimer?.();
    if (this.signal.aborted) return;
    this.#state = 'running';
    let next: NextRun = 'idle';
    try {
      const result = await run(this.signal);
      if (result !== 'retry' && result !== 'now') backoff?.reset();
      next = result === 'retry' ? must(backoff, 'the backoff of a worker that retries').next() : result;
    } finally {
      if (this.#state === 'running') this.#schedule(next); // otherwise a wake has requested the next run
    }
  }
  #schedule(next: NextRun): void {
    this.#state = 'idle';
    if (next === 'idle' || this.signal.aborted) return;
    if (next === 'now') return this.wake();
    this.#state = 'delayed';
    this.#cancelTimer = this.#options.clock.after(next, () => this.wake());
  }
}
