/**
 * Monitors this host's "shortcomings": the requirements for a node that it does not meet, as `swarm node inspect` and
 * `swarm status` show them. The check starts programs, and hosts seldom change. So it runs after the start, each hour,
 * and when another part of the agent notices a change.
 */
import { BackgroundWorker, type NextRun } from '../lib/background-worker.js';
import { HOUR, pause, type Clock, type Millis } from '../lib/clock.js';
import { messageOf } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { Fault } from '../model/node/faults.js';
import { Faults } from './faults.js';

const PERIOD: Millis = HOUR;
/** Shorter, because an administrator who has fixed a fault is waiting for its alert to end. */
const PERIOD_WITH_FAULTS: Millis = 60_000;
/**
 * The longest time that the first check waits for a session. After a crash of the daemon, the node is marked down
 * unless it has a session within seconds, and the check's programs would delay the session.
 */
const SESSION_FIRST: Millis = 2_000;

export interface Shortcoming {
  /** What is missing, and how to fix it. */
  line: string;
  /** The fault to raise an alert for. Undefined if no alert is needed. */
  fault?: Fault | undefined;
}
export type FindShortcomings = () => Promise<readonly Shortcoming[]>;

export interface ShortcomingsOptions {
  look: FindShortcomings;
  /** Called when `lines` or `faults` have changed. Both are empty at first. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class Shortcomings {
  readonly #options: ShortcomingsOptions;
  readonly #faults: Faults;
  #known: readonly string[] = [];
  readonly #worker: BackgroundWorker;
  readonly #connected = new AbortController();

  constructor(options: ShortcomingsOptions) {
    this.#options = options;
    this.#faults = new Faults({ ...options, recheck: () => this.lookAgain() });
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }

  get known(): readonly string[] {
    return this.#known;
  }
  get faults(): readonly Fault[] {
    return this.#faults.lasting;
  }

  /** Checks again at once, because the host may have changed. */
  lookAgain(): void {
    this.#worker.wake();
  }

  /** Call this when a session has begun. */
  connected(): void {
    this.#connected.abort();
  }

  /** Runs until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    await pause(this.#options.clock, SESSION_FIRST, AbortSignal.any([signal, this.#connected.signal]));
    await this.#worker.runUntil(signal);
    this.#faults.stop();
  }

  async #run(signal: AbortSignal): Promise<NextRun> {
    await this.#look(signal);
    return this.faults.length > 0 ? PERIOD_WITH_FAULTS : PERIOD;
  }
  async #look(signal: AbortSignal): Promise<void> {
    const { look, onChange, log } = this.#options;
    try {
      const all = await look();
      if (signal.aborted) return;
      const faults = all.flatMap(({ fault }) => fault ?? []);
      this.#faults.note('host', faults);
      const found = all.map(({ line }) => line);
      if (found.join('\n') === this.#known.join('\n')) return;
      this.#known = found;
      if (found.length > 0) log.warn({ found }, 'the check of this host has found problems');
      onChange();
    } catch (error) {
      log.warn({ err: messageOf(error) }, 'cannot check what this host lacks');
    }
  }
}
