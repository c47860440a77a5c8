/**
 * Watches services, their tasks and the nodes through one stream, until the caller's condition has held long enough.
 * Reconnects if the stream breaks. Changes nothing.
 */
import { Backoff } from '../../lib/backoff.js';
import { sleep, type Cancel, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { emptyObserved, observe, type Observed } from '../../model/convergence/observed.js';
import type { WatchEvent, WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import type { Context } from './context.js';
import { obstacleOf, type Obstacle } from './obstacle.js';

/** Events come in bursts, so the observed state is evaluated at most this often. */
const JUDGE_MS = 50;
/** Without events, the state is evaluated this often, so that callers can report a long wait. */
const QUIET_MS = 5_000;
/** A daemon that restarts is back within seconds. After this many failed connections in a row, the wait ends. */
const TRIES_MAX = 12;

interface Watch {
  /** Empty: all services, or all services of `stack`. */
  serviceIds: readonly string[];
  /** Also follows the revisions of this stack. */
  stack?: string;
  /**
   * Returns how long the observed state must last before the wait ends, or undefined if it is not the desired state
   * yet.
   */
  judge: (seen: Observed) => Millis | undefined;
  timeoutMs?: Millis;
  /** How long the watch may stay disconnected while a daemon runs. Default: no limit. */
  outageMs?: Millis;
  /** Called before a reconnection attempt. */
  onBreak?: (obstacle: Obstacle) => void;
}
type End = 'done' | 'late' | 'interrupted';

export async function watchUntil(context: Context<'watch'>, watch: Watch): Promise<End> {
  const { call, clock, onInterrupt } = context;
  if (call.signal.aborted) return 'interrupted';
  const stop = new AbortController();
  let end: End | undefined;
  const stopAs = (why: End) => (): void => {
    end ??= why;
    stop.abort();
  };
  const interrupt = stopAs('interrupted');
  call.signal.addEventListener('abort', interrupt);
  const unsubscribe = onInterrupt?.(interrupt);
  const cancelTimeout = watch.timeoutMs === undefined ? undefined : clock.after(watch.timeoutMs, stopAs('late'));
  try {
    await watchWithRetries(context, watch, stop.signal);
    return 'done';
  } catch (error) {
    if (end) return end;
    throw error;
  } finally {
    call.signal.removeEventListener('abort', interrupt);
    unsubscribe?.();
    cancelTimeout?.();
  }
}

/**
 * Restarts a broken watch as long as a daemon runs, because the change continues without the watch. Throws the last
 * error if no daemon runs any more, and errors that a retry does not fix.
 */
async function watchWithRetries(context: Context<'watch'>, watch: Watch, signal: AbortSignal): Promise<void> {
  const backoff = new Backoff({ first: 100, most: 2_000, random: context.random });
  let broken = 0;
  let absent = 0;
  let brokenAt = 0;
  const onSynced = (): void => {
    broken = 0;
    backoff.reset();
  };
  for (;;) {
    try {
      return await watchOnce(context, watch, signal, onSynced);
    } catch (error) {
      const obstacle = obstacleOf(error);
      absent = obstacle === 'daemon-absent' ? absent + 1 : 0;
      if (broken === 0) brokenAt = context.clock.monotonic();
      const isTooLong = context.clock.monotonic() - brokenAt > (watch.outageMs ?? Infinity);
      if (obstacle === undefined || absent >= TRIES_MAX || isTooLong) throw error;
      if (++broken > 1) watch.onBreak?.(obstacle); // the first retry usually works
      await sleep(context.clock, backoff.next(), signal);
    }
  }
}

function watchOnce(
  { cluster, call, clock }: Context<'watch'>,
  { serviceIds, stack = '', judge }: Watch,
  signal: AbortSignal,
  onSynced: () => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const seen = emptyObserved();
    const over = new AbortController();
    let pending: Cancel | undefined;
    let quiet: Cancel | undefined;
    let verify: { at: Millis; cancel: Cancel } | undefined;
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', abort);
      pending?.();
      quiet?.();
      verify?.cancel();
      over.abort();
      settle();
    };
    const fail = (error: Error): void => finish(() => reject(error));
    const abort = (): void => fail(signal.reason as Error);
    const judgeNow = (): void => {
      pending?.();
      pending = undefined;
      quiet?.();
      const holdMs = judge(seen);
      if (holdMs === undefined && !over.signal.aborted) quiet = clock.after(QUIET_MS, judgeNow);
      const at = clock.monotonic() + (holdMs ?? 0);
      if (holdMs !== undefined && verify && verify.at <= at) return;
      verify?.cancel();
      verify = holdMs === undefined ? undefined : { at, cancel: clock.after(holdMs, verifyNow) };
    };
    const verifyNow = (): void => {
      verify = undefined;
      if (judge(seen) !== undefined) finish(resolve); // events may have arrived meanwhile
    };
    const write = (event: WatchEventInput): boolean => {
      if (over.signal.aborted) return true;
      observe(seen, event as WatchEvent); // managers send complete objects
      if (event.synced) onSynced();
      if (seen.synced) pending ??= clock.after(JUDGE_MS, judgeNow);
      return true;
    };
    signal.addEventListener('abort', abort);
    const request = { service_ids: [...serviceIds], nodes: true, kinds: [], stack };
    cluster
      .watch(request, { ...call, signal: over.signal }, { write, onDrain: (listener) => listener() })
      .then(() => fail(swarmError('WATCH_RENEWED', { why: 'the manager has ended it' })), fail);
  });
}
