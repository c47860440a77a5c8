import { assert } from '../../lib/assert.js';
import { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { forEachInSteps, TimeSlicer, type PausableWork } from '../../lib/slices.js';
import { withOrigin } from '../store/origin.js';
import type { LeaderLoop, Store } from '../store/types.js';
import { dispatchStoreEvent, type StoreEventHandlers } from '../store/watches.js';
import { BackgroundJobs } from './background-jobs.js';

const RETRY_FIRST_MS = 100;
const RETRY_MAX_MS = 10_000;
/** The `concurrency` of a loop whose keys are independent. Raft then commits their writes in one round. */
export const CONCURRENT_KEYS = 16;

/** The dependencies of every leader loop. */
export interface LoopOptions {
  store: Store;
  clock: Clock;
  random: Random;
  log: Log;
  /** Called with an unexpected error. The process should exit. */
  onFatal: (error: unknown) => void;
  /** Returns how long a starting loop only collects keys before it begins to reconcile them. Default: 0. */
  startDelay?: () => Millis;
}

/**
 * The base class of the leader's reconciliation loops, similar to a Kubernetes controller with its work queue. A loop
 * has a queue of keys, such as service ids, and calls `reconcile` for each in the order in which they were enqueued. It
 * never polls, and yields to the event loop after each time slice.
 *
 * A key that is enqueued twice runs once, and a key that is enqueued while it runs runs again. After a retryable error,
 * or a write with an unknown outcome, the key is retried with exponential backoff. Any other expected error is logged,
 * and the key waits until it is enqueued again.
 */
export abstract class KeyedLoop<Options extends LoopOptions = LoopOptions> implements LeaderLoop {
  abstract readonly name: string;
  protected readonly options: Options;
  /**
   * Runs slow work in the background, outside `reconcile`. Each `start` creates a new instance, and `stop` aborts its
   * jobs.
   */
  protected jobs: BackgroundJobs;
  /**
   * When the loop is idle, the first key waits this long for further keys. If undefined, the key waits only until the
   * request whose write enqueued it has been answered.
   */
  protected readonly debounce: Millis | undefined;
  /**
   * The minimum time between the starts of two passes (a pass works through the queue until it is empty). Unlike
   * `debounce`, it does not delay the first key after an idle time.
   */
  protected readonly minInterval: Millis = 0;
  /** How many keys may run at once. The same key never runs twice at once. */
  protected readonly concurrency: number = 1;
  readonly #queue = new Set<string>();
  /** The keys that are being reconciled. */
  readonly #activeKeys = new Set<string>();
  /** The unfinished iterations of `enqueueEach`. */
  #scans: PausableWork[] = [];
  readonly #timers = new Map<string, { at: Millis; cancel: Cancel }>();
  readonly #backoffs = new Map<string, Backoff>();
  #started = false;
  /** No key runs before this time. */
  #notBefore: Millis = 0;
  #unwatch: Cancel | undefined;
  #running: Promise<void> | undefined;
  #endDebounce: () => void = () => undefined;
  /** Wakes `#run` while it waits for a key that can run. */
  #wake: () => void = () => undefined;

  constructor(options: Options) {
    this.options = { ...options, store: withOrigin(options.store, () => ({ loop: this.name })) };
    this.jobs = new BackgroundJobs(options);
  }
  /** Brings the key's object to its desired state. Level-triggered: decides by what is stored, not by the event. */
  protected abstract reconcile(key: string): Promise<void>;
  /** Enqueues every key that may need work: at the start, and after the whole store was replaced. */
  protected abstract enqueueAll(): void;
  /** A handler for each relevant kind of object, which enqueues the keys that a change affects. */
  protected abstract readonly watches: StoreEventHandlers;

  /** Schedules the key for reconciliation. A loop that is not started only queues the key. */
  enqueue(key: string): void {
    this.#queue.add(key);
    this.#ensureRunning();
  }
  /** Enqueues the key after `ms`, or earlier if an earlier time was requested since the key last ran. */
  enqueueAfter(key: string, ms: Millis): void {
    const { clock } = this.options;
    const at = clock.monotonic() + ms;
    const timer = this.#timers.get(key);
    if (timer && timer.at <= at) return;
    timer?.cancel();
    const cancel = clock.after(ms, () => {
      this.#timers.delete(key);
      this.enqueue(key);
    });
    this.#timers.set(key, { at, cancel });
  }
  /**
   * Calls `enqueueObject` for each of many objects, asynchronously and in time slices. An object may be stale by then.
   */
  protected enqueueEach<T>(objects: Iterable<T>, enqueueObject: (object: T) => void): void {
    this.#scans.push(forEachInSteps(objects, enqueueObject));
    this.#ensureRunning();
  }
  start(): void {
    assert(!this.#started, `the loop ${this.name} is started once`);
    const { store, clock, startDelay } = this.options;
    this.jobs = new BackgroundJobs(this.options);
    this.#notBefore = clock.monotonic() + (startDelay?.() ?? 0);
    this.#unwatch = store.watch((commit) => {
      if (commit.reset) this.enqueueAll();
      for (const event of commit.events) dispatchStoreEvent(this.watches, event);
    });
    this.#started = true;
    this.#ensureRunning();
    this.enqueueAll();
  }
  /** Resolves when no key and no job is running. Nothing runs again until the next `start`. */
  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#started = false;
    this.#queue.clear();
    this.#scans = [];
    this.#backoffs.clear();
    this.#endDebounce();
    await Promise.all([this.jobs.stop(), this.#running]);
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #ensureRunning(): void {
    if (!this.#started) return;
    this.#wake();
    this.#running ??= this.#run()
      .catch(this.options.onFatal)
      .finally(() => {
        this.#running = undefined;
        if (this.#queue.size + this.#scans.length > 0) this.#ensureRunning();
      });
  }
  async #run(): Promise<void> {
    await this.#debounce();
    this.#notBefore = this.options.clock.monotonic() + this.minInterval;
    const slicer = new TimeSlicer(this.options.clock);
    for (;;) {
      if (slicer.isFull) await slicer.pause();
      if (this.#started && slicer.step(() => this.#advanceScan() || this.#startNextKey())) continue;
      if (this.#activeKeys.size === 0) return;
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }
  /** Takes one step of the oldest scan. Returns false if there is no scan. */
  #advanceScan(): boolean {
    const [scan] = this.#scans;
    if (scan?.next().done) this.#scans.shift();
    return scan !== undefined;
  }
  /** Returns false if no key can start now. */
  #startNextKey(): boolean {
    if (this.#activeKeys.size >= this.concurrency) return false;
    for (const key of this.#queue) {
      if (this.#activeKeys.has(key)) continue;
      this.#queue.delete(key);
      this.#timers.get(key)?.cancel();
      this.#timers.delete(key);
      this.#activeKeys.add(key);
      void this.#reconcileKey(key).finally(() => {
        this.#activeKeys.delete(key);
        this.#wake();
      });
      return true;
    }
    return false;
  }
  async #debounce(): Promise<void> {
    const { clock } = this.options;
    // Let pending promise callbacks run first, including those that send responses to callers.
    await new Promise((resolve) => process.nextTick(resolve));
    const startDelayLeft = this.#notBefore - clock.monotonic();
    const debounce = startDelayLeft > 0 ? Math.max(startDelayLeft, this.debounce ?? 0) : this.debounce;
    if (debounce === undefined || !this.#started) return;
    return new Promise((resolve) => {
      const cancel = clock.after(debounce, resolve);
      this.#endDebounce = () => {
        cancel();
        resolve();
      };
    });
  }
  async #reconcileKey(key: string): Promise<void> {
    const { name } = this;
    const { log, onFatal } = this.options;
    try {
      await this.reconcile(key);
      this.#backoffs.delete(key);
    } catch (error) {
      if (!this.#started) return log.debug({ loop: name, key, err: error }, 'ended by the stop of its loop');
      if (!(error instanceof SwarmError)) return onFatal(error);
      if (!isTransient(error)) return log.error({ loop: name, key, err: error }, 'failed; waits for the next change');
      this.#queue.delete(key); // even if it was enqueued meanwhile, or it would skip the backoff
      const wait = this.#getBackoff(key).next();
      // When leadership is lost, a thousand keys may fail with this error. Raft has already logged it.
      const level = isLeadershipError(error) ? 'debug' : 'warn';
      log[level]({ loop: name, key, err: error, wait_ms: wait }, 'failed; will be tried again');
      this.enqueueAfter(key, wait);
    }
  }
  #getBackoff(key: string): Backoff {
    const backoff = this.#backoffs.get(key);
    if (backoff) return backoff;
    const created = new Backoff({ first: RETRY_FIRST_MS, most: RETRY_MAX_MS, random: this.options.random });
    this.#backoffs.set(key, created);
    return created;
  }
}

/** Whether a retry may succeed. */
export function isTransient(error: SwarmError): boolean {
  return error.retryable || error.code === 'RAFT_OUTCOME_UNKNOWN';
}

function isLeadershipError({ code }: SwarmError): boolean {
  return code === 'RAFT_NOT_LEADER' || code === 'RAFT_TRANSFERRING' || code === 'RAFT_STOPPED';
}
