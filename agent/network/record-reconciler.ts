/**
 * The loop that applies the network records from the managers (endpoints, services, published ports and so on) to the
 * kernel and the DNS server. The `applier` makes the changes, and a "run" is one call of it. Runs never overlap: all
 * requests that arrive during a run are merged into the next run.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { NetworkApplier, NetworkApplyRequest } from './applier.js';

export interface NetworkApplyResult {
  /** What failed, as a message; "" for nothing. */
  err: string;
  /** Set if the reconciler has stopped, so that nothing will be retried. */
  isStopped?: true;
}

export interface ReconcileConditions {
  /**
   * Whether a manager has sent a full set of records since this process started. Then unknown networks may be removed.
   */
  mayRemove: () => boolean;
  /** Whether there is no information about networks yet. Then existing networks must stay as they are. */
  isIdle: () => boolean;
  /** Aborted when no further changes may be made. */
  signal: AbortSignal;
}

export interface RecordReconcilerOptions extends ReconcileConditions {
  applier: Pick<NetworkApplier, 'run' | 'problems'>;
  clock: Clock;
  /** Called with the duration of each run that has compared all of the kernel's state. */
  onFullCheck: (duration: Millis) => void;
  /** Called after each run with all remaining problems; "" for none. */
  onResult: (err: string) => void;
}

interface PendingRun {
  request: NetworkApplyRequest;
  waiters: ((result: NetworkApplyResult) => void)[];
}

export const STOPPED_RESULT: NetworkApplyResult = {
  err: 'stopped maintaining the networks of this node',
  isStopped: true,
};

export class RecordReconciler {
  readonly #options: RecordReconcilerOptions;
  /** Undefined if no run is requested. */
  #nextRun: PendingRun | undefined;
  #running: Promise<void> | undefined;

  constructor(options: RecordReconcilerOptions) {
    this.#options = options;
  }

  /**
   * Requests a run. `devices` passes on the new state of the network devices, and `isFullCheck` makes the run also read
   * the kernel and repair it. Resolves when everything that is pending at this call is applied, or has failed and will
   * be retried.
   */
  request({ devices, isFullCheck = false }: Partial<NetworkApplyRequest> = {}): Promise<NetworkApplyResult> {
    if (this.#options.signal.aborted) return Promise.resolve(STOPPED_RESULT);
    const next = (this.#nextRun ??= { request: { devices: undefined, isFullCheck: false }, waiters: [] });
    next.request = { devices: devices ?? next.request.devices, isFullCheck: isFullCheck || next.request.isFullCheck };
    const result = new Promise<NetworkApplyResult>((resolve) => next.waiters.push(resolve));
    this.#running ??= this.#run();
    return result;
  }

  /** Call it after `signal` is aborted. Resolves when no run is in progress. */
  async stop(): Promise<void> {
    await this.#running;
    for (const resolve of this.#nextRun?.waiters ?? []) resolve(STOPPED_RESULT);
    this.#nextRun = undefined;
  }

  async #run(): Promise<void> {
    const { applier, clock, isIdle, mayRemove, onFullCheck, onResult, signal } = this.#options;
    await Promise.resolve(); // batches the requests of this event loop turn
    while (this.#nextRun && !signal.aborted) {
      const { request, waiters } = this.#nextRun;
      this.#nextRun = undefined;
      const startedAt = clock.monotonic();
      const errors = isIdle() ? [] : await applier.run(request, { mayRemove: mayRemove() });
      if (request.isFullCheck) onFullCheck(clock.monotonic() - startedAt);
      const err = joinErrors(errors);
      for (const resolve of waiters) resolve({ err });
      onResult(joinErrors([...errors, ...applier.problems]));
    }
    this.#running = undefined; // synchronously after the last check, so that no request is missed
  }
}

export const joinErrors = (errors: readonly string[]): string =>
  [...new Set(errors)].filter((err) => err !== '').join('; ');
