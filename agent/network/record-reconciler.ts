/**
 * The loop that applies the managers' network records to the kernel and the DNS server. It runs the applier
 * (applier.ts), one run at a time. All requests that arrive during a run are merged into the next run.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { Applier, Due } from './apply.js';

export interface Outcome {
  /** What failed, as a message; "" for nothing. */
  err: string;
  /** Set if the reconciler has stopped, so that nothing will be retried. */
  isStopped?: true;
}

export interface Conditions {
  /**
   * Whether a manager has sent a full set of records since this process started. Then unknown networks may be removed.
   */
  mayRemove: () => boolean;
  /** Whether there is no information about networks yet. Then existing networks must stay as they are. */
  isIdle: () => boolean;
  /** Aborted when no further changes may be made. */
  signal: AbortSignal;
}

export interface RecordReconcilerOptions extends Conditions {
  applier: Pick<Applier, 'run' | 'problems'>;
  clock: Clock;
  /** Called with the duration of each run that has compared all of the kernel's state. */
  onChecked: (duration: Millis) => void;
  /** Called after each run with all remaining problems; "" for none. */
  onOutcome: (err: string) => void;
}

interface Next {
  due: Due;
  waiters: ((outcome: Outcome) => void)[];
}

export const STOPPED: Outcome = { err: 'stopped maintaining the networks of this node', isStopped: true };

export class RecordReconciler {
  readonly #options: RecordReconcilerOptions;
  /** Undefined if no run is requested. */
  #next: Next | undefined;
  #running: Promise<void> | undefined;

  constructor(options: RecordReconcilerOptions) {
    this.#options = options;
  }

  /**
   * Requests a run. Resolves when everything that is pending at this call is applied, or has failed and will be
   * retried.
   */
  request({ devices, everything = false }: Partial<Due> = {}): Promise<Outcome> {
    if (this.#options.signal.aborted) return Promise.resolve(STOPPED);
    const next = (this.#next ??= { due: { devices: undefined, everything: false }, waiters: [] });
    next.due = { devices: devices ?? next.due.devices, everything: everything || next.due.everything };
    const outcome = new Promise<Outcome>((resolve) => next.waiters.push(resolve));
    this.#running ??= this.#run();
    return outcome;
  }

  /** Call it after `signal` is aborted. Resolves when no run is in progress. */
  async stop(): Promise<void> {
    await this.#running;
    for (const resolve of this.#next?.waiters ?? []) resolve(STOPPED);
    this.#next = undefined;
  }

  async #run(): Promise<void> {
    const { applier, clock, isIdle, mayRemove, onChecked, onOutcome, signal } = this.#options;
    await Promise.resolve(); // batches the requests of this event loop turn
    while (this.#next && !signal.aborted) {
      const { due, waiters } = this.#next;
      this.#next = undefined;
      const begun = clock.monotonic();
      const errors = isIdle() ? [] : await applier.run(due, { mayRemove: mayRemove() });
      if (due.everything) onChecked(clock.monotonic() - begun);
      const err = together(errors);
      for (const resolve of waiters) resolve({ err });
      onOutcome(together([...errors, ...applier.problems]));
    }
    this.#running = undefined; // synchronously after the last check, so that no request is missed
  }
}

export const together = (errors: readonly string[]): string =>
  [...new Set(errors)].filter((err) => err !== '').join('; ');
