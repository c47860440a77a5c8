/**
 * Watches services, their tasks and the nodes through one stream, until the caller's condition has been true for long
 * enough. Reconnects if the stream breaks. Changes nothing.
 */
import { Backoff } from '../lib/backoff.js';
import { sleep, type Cancel, type Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { createObservedState, applyWatchEvent, type ObservedState } from '../model/convergence/observed.js';
import type { WatchEvent, WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { DeployContext } from './context.js';
import { classifyTransientError, type TransientErrorKind } from './transient-errors.js';

/** Events come in bursts, so the observed state is evaluated at most this often. */
const DEBOUNCE_MS = 50;
/** Without events, the state is evaluated this often, so that callers can report a long wait. */
const IDLE_INTERVAL_MS = 5_000;
/**
 * The wait ends after this many connection attempts in a row have found no daemon. That is enough for a daemon that
 * restarts, which is back within seconds.
 */
const NO_DAEMON_ATTEMPTS_MAX = 12;

interface WatchOptions {
  /** Empty: all services, or all services of `stack`. */
  serviceIds: readonly string[];
  /** Also follows the revisions of this stack. */
  stack?: string;
  /**
   * Returns how long the observed state must last before the wait ends, or undefined if it does not meet the caller's
   * condition yet.
   */
  evaluate: (observed: ObservedState) => Millis | undefined;
  timeoutMs?: Millis;
  /** How long the watch may stay disconnected while a daemon runs. Default: no limit. */
  outageMs?: Millis;
  /** Called before a reconnection attempt. */
  onDisconnect?: (errorKind: TransientErrorKind) => void;
}
/**
 * `done`: the condition was met. `late`: the timeout has expired. `interrupted`: the user or the caller has cancelled
 * the wait.
 */
type WatchResult = 'done' | 'late' | 'interrupted';

export async function watchUntil(context: DeployContext<'watch'>, options: WatchOptions): Promise<WatchResult> {
  const { call, clock, onInterrupt } = context;
  if (call.signal.aborted) return 'interrupted';
  const controller = new AbortController();
  let result: WatchResult | undefined;
  const createStopper = (reason: WatchResult) => (): void => {
    result ??= reason;
    controller.abort();
  };
  const interrupt = createStopper('interrupted');
  call.signal.addEventListener('abort', interrupt);
  const unsubscribe = onInterrupt?.(interrupt);
  const cancelTimeout =
    options.timeoutMs === undefined ? undefined : clock.after(options.timeoutMs, createStopper('late'));
  try {
    await watchWithRetries(context, options, controller.signal);
    return 'done';
  } catch (error) {
    if (result) return result;
    throw error;
  } finally {
    call.signal.removeEventListener('abort', interrupt);
    unsubscribe?.();
    cancelTimeout?.();
  }
}

/**
 * Restarts a broken watch as long as a daemon runs, because the change that the caller waits for, such as a deploy,
 * continues in the cluster. Throws the last error if no daemon runs any more, and errors that a retry does not fix.
 */
async function watchWithRetries(
  context: DeployContext<'watch'>,
  options: WatchOptions,
  signal: AbortSignal,
): Promise<void> {
  const backoff = new Backoff({ first: 100, most: 2_000, random: context.random });
  let failures = 0;
  let unreachableCount = 0;
  let firstFailureAt = 0;
  const onSynced = (): void => {
    failures = 0;
    backoff.reset();
  };
  for (;;) {
    try {
      return await watchOnce(context, options, signal, onSynced);
    } catch (error) {
      const errorKind = classifyTransientError(error);
      unreachableCount = errorKind === 'daemon-absent' ? unreachableCount + 1 : 0;
      if (failures === 0) firstFailureAt = context.clock.monotonic();
      const isTooLong = context.clock.monotonic() - firstFailureAt > (options.outageMs ?? Infinity);
      if (errorKind === undefined || unreachableCount >= NO_DAEMON_ATTEMPTS_MAX || isTooLong) throw error;
      if (++failures > 1) options.onDisconnect?.(errorKind); // the first retry usually works
      await sleep(context.clock, backoff.next(), signal);
    }
  }
}

/**
 * Watches through one stream, until the condition is met or the stream breaks. Calls `onSynced` when the stream has
 * delivered the complete current state, after which it sends only changes.
 */
function watchOnce(
  { cluster, call, clock }: DeployContext<'watch'>,
  { serviceIds, stack = '', evaluate }: WatchOptions,
  signal: AbortSignal,
  onSynced: () => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const observed = createObservedState();
    const streamController = new AbortController();
    let cancelDebounce: Cancel | undefined;
    let cancelIdleTimer: Cancel | undefined;
    let stabilityTimer: { at: Millis; cancel: Cancel } | undefined;
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', abort);
      cancelDebounce?.();
      cancelIdleTimer?.();
      stabilityTimer?.cancel();
      streamController.abort();
      settle();
    };
    const fail = (error: Error): void => finish(() => reject(error));
    const abort = (): void => fail(signal.reason as Error);
    const evaluateNow = (): void => {
      cancelDebounce?.();
      cancelDebounce = undefined;
      cancelIdleTimer?.();
      const stableForMs = evaluate(observed);
      if (stableForMs === undefined && !streamController.signal.aborted)
        cancelIdleTimer = clock.after(IDLE_INTERVAL_MS, evaluateNow);
      const at = clock.monotonic() + (stableForMs ?? 0);
      if (stableForMs !== undefined && stabilityTimer && stabilityTimer.at <= at) return;
      stabilityTimer?.cancel();
      stabilityTimer = stableForMs === undefined ? undefined : { at, cancel: clock.after(stableForMs, confirm) };
    };
    /** Runs when the condition has been true for long enough. */
    const confirm = (): void => {
      stabilityTimer = undefined;
      if (evaluate(observed) !== undefined) finish(resolve); // events may have arrived meanwhile
    };
    const write = (event: WatchEventInput): boolean => {
      if (streamController.signal.aborted) return true;
      applyWatchEvent(observed, event as WatchEvent); // managers send complete objects
      if (event.synced) onSynced();
      if (observed.synced) cancelDebounce ??= clock.after(event.synced ? 0 : DEBOUNCE_MS, evaluateNow);
      return true;
    };
    signal.addEventListener('abort', abort);
    const request = { service_ids: [...serviceIds], nodes: true, kinds: [], stack };
    cluster
      .watch(request, { ...call, signal: streamController.signal }, { write, onDrain: (listener) => listener() })
      .then(() => fail(swarmError('WATCH_RENEWED', { why: 'the manager has ended it' })), fail);
  });
}
