/**
 * Monitors this host's "shortcomings": the requirements for a node that it does not meet, as `swarm node inspect` and
 * `swarm status` show them. The check starts programs, and hosts seldom change. So it runs when the agent starts, each
 * hour, and when another part of the agent notices a change.
 */
import { BackgroundWorker, type NextRun } from '../lib/background-worker.js';
import { HOUR, pause, type Clock, type Millis } from '../lib/clock.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { KnownNodeFault } from '../model/node/faults.js';
import { FaultTracker } from './faults.js';

const CHECK_INTERVAL: Millis = HOUR;
/** Shorter, because an administrator who has fixed a fault is waiting for its alert to end. */
const CHECK_INTERVAL_WITH_FAULTS: Millis = 60_000;
/**
 * The longest time that the first check waits for the agent's session with a manager. After a crash of the daemon, the
 * node is marked down unless it has a session within seconds, and the check's programs would delay the session.
 */
const FIRST_CHECK_DELAY_MAX: Millis = 2_000;

export interface HostShortcoming {
  /** What is missing, and how to fix it. */
  line: string;
  /** The problem to report to the managers, so that they raise an alert. Undefined if no alert is needed. */
  fault?: KnownNodeFault | undefined;
}
export type FindShortcomings = () => Promise<readonly HostShortcoming[]>;

export interface ShortcomingMonitorOptions {
  findShortcomings: FindShortcomings;
  /** Called when the monitor's `lines` or `faults` have changed. Both are empty at first. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class ShortcomingMonitor {
  readonly #options: ShortcomingMonitorOptions;
  readonly #faults: FaultTracker;
  #lines: readonly string[] = [];
  readonly #worker: BackgroundWorker;
  readonly #sessionStarted = new AbortController();

  constructor(options: ShortcomingMonitorOptions) {
    this.#options = options;
    this.#faults = new FaultTracker({ ...options, recheck: () => this.recheck() });
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }

  /** One line of text for each shortcoming. */
  get lines(): readonly string[] {
    return this.#lines;
  }
  /** The shortcomings that raise an alert. A fault is included only when a later check has confirmed it. */
  get faults(): readonly KnownNodeFault[] {
    return this.#faults.confirmed;
  }

  /** Checks again at once, because the host may have changed. */
  recheck(): void {
    this.#worker.wake();
  }

  /** Call this when a session has begun. */
  handleSessionStarted(): void {
    this.#sessionStarted.abort();
  }

  /** Runs until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    await pause(this.#options.clock, FIRST_CHECK_DELAY_MAX, AbortSignal.any([signal, this.#sessionStarted.signal]));
    await this.#worker.runUntil(signal);
    this.#faults.stop();
  }

  async #run(signal: AbortSignal): Promise<NextRun> {
    await this.#check(signal);
    return this.faults.length > 0 ? CHECK_INTERVAL_WITH_FAULTS : CHECK_INTERVAL;
  }
  async #check(signal: AbortSignal): Promise<void> {
    const { findShortcomings, onChange, log } = this.#options;
    try {
      const shortcomings = await findShortcomings();
      if (signal.aborted) return;
      const faults = shortcomings.flatMap(({ fault }) => fault ?? []);
      this.#faults.report('host', faults);
      const lines = shortcomings.map(({ line }) => line);
      if (lines.join('\n') === this.#lines.join('\n')) return;
      this.#lines = lines;
      if (lines.length > 0) log.warn({ found: lines }, 'the check of this host has found problems');
      onChange();
    } catch (error) {
      log.warn({ err: getErrorMessage(error) }, 'cannot check what this host lacks');
    }
  }
}
