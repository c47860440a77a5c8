import { setMaxListeners } from 'node:events';
import { Backoff } from '../../lib/backoff.js';
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import { runWithTimeout } from '../../lib/timeout.js';

type Work<Result> = (signal: AbortSignal) => Promise<Result>;

interface Options {
  clock: Clock;
  random: Random;
  onFatal: (error: unknown) => void;
}

/**
 * Runs the slow work of one of the leader's reconciliation loops, such as calls to nodes, in the background, and aborts
 * that work when the loop stops.
 */
export class BackgroundJobs {
  readonly #options: Options;
  readonly #stopping = new AbortController();
  readonly #jobs = new Map<string, { controller: AbortController; done: Promise<void> }>();
  /** Aborted with CANCELLED when the loop stops. */
  readonly signal = this.#stopping.signal;

  constructor(options: Options) {
    this.#options = options;
    setMaxListeners(0, this.signal);
  }

  /** The number of jobs that run in the background. */
  get size(): number {
    return this.#jobs.size;
  }
  has(key: string): boolean {
    return this.#jobs.has(key);
  }

  /**
   * Runs a job in the background, unless the loop has stopped. Any error is fatal, except the job's own abort reason.
   */
  start(key: string, work: Work<void>, onEnd?: () => void): void {
    if (this.signal.aborted) return;
    const controller = new AbortController();
    const done = this.run(work, controller)
      .catch((error: unknown) => {
        if (error !== controller.signal.reason) this.#options.onFatal(error);
      })
      .finally(() => {
        this.#jobs.delete(key);
        onEnd?.();
      });
    this.#jobs.set(key, { controller, done });
  }
  /** Aborts a job, and resolves when it has ended. */
  async cancel(key: string): Promise<void> {
    this.#jobs.get(key)?.controller.abort();
    await this.#jobs.get(key)?.done;
  }

  /**
   * Runs the work with its own signal, which is aborted when the loop stops. A signal of `AbortSignal.any` would live
   * as long as the loop, if the work left a listener on it.
   */
  async run<Result>(work: Work<Result>, controller = new AbortController()): Promise<Result> {
    const abort = (): void => controller.abort(this.signal.reason);
    if (this.signal.aborted) abort();
    this.signal.addEventListener('abort', abort);
    try {
      return await work(controller.signal);
    } finally {
      this.signal.removeEventListener('abort', abort);
    }
  }
  /** Aborts the work after `ms`, or when the loop stops. */
  runWithTimeout<Result>(ms: Millis, work: Work<Result>): Promise<Result> {
    return this.run((signal) => runWithTimeout(this.#options.clock, { ms, signal }, work));
  }
  /** Retries the work with exponential backoff after each SwarmError, until it succeeds or the loop stops. */
  async retry(work: () => Promise<void>): Promise<void> {
    const { clock, random } = this.#options;
    const backoff = new Backoff({ first: 100, most: 5_000, random });
    while (!this.signal.aborted) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
        await Promise.allSettled([sleep(clock, backoff.next(), this.signal)]);
      }
    }
  }

  /** Aborts all work, and resolves when the background jobs have ended. */
  async stop(): Promise<void> {
    this.#stopping.abort(swarmError('CANCELLED', { why: 'this manager no longer leads' }));
    await Promise.all([...this.#jobs.values()].map(({ done }) => done));
  }
}
