/** Subscribes to the engine's network events, and resubscribes with backoff whenever the stream ends. */
import type { Backoff } from '../../lib/backoff.js';
import { pause, type Clock } from '../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Engine, NetworkEvent } from '../engine/engine.js';

export interface EngineEventsOptions {
  engine: Pick<Engine, 'addr' | 'watchNetworks'>;
  clock: Clock;
  backoff: Backoff;
  log: Log;
  /** Called when a subscription has begun. Earlier events are unknown, because the engine may have been unreachable. */
  onSubscribed: () => void;
  onEvent: (event: NetworkEvent) => void;
}

/** Runs until `signal` is aborted. */
export async function watchEngineNetworks(options: EngineEventsOptions, signal: AbortSignal): Promise<void> {
  const { engine, clock, backoff, log } = options;
  while (!signal.aborted) {
    try {
      const reason = await runSubscription(options, signal);
      if (signal.aborted) return;
      log.debug({ err: getErrorMessage(reason) }, 'the events of networks have ended');
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      log.debug({ engine: engine.addr, err: error.message }, 'cannot watch the networks of the engine');
    }
    await pause(clock, backoff.next(), signal);
  }
}

/** Resolves with the reason when the subscription has ended. */
async function runSubscription(options: EngineEventsOptions, signal: AbortSignal): Promise<unknown> {
  const { engine, backoff, onSubscribed, onEvent } = options;
  const { promise: end, resolve: resolveEnd } = Promise.withResolvers<unknown>();
  const onAbort = (): void => resolveEnd(signal.reason);
  signal.addEventListener('abort', onAbort);
  const subscribing = engine.watchNetworks(onEvent, resolveEnd);
  try {
    await Promise.race([subscribing, end]); // a hung engine must not delay swarmd's exit
    if (signal.aborted) return signal.reason;
    backoff.reset();
    onSubscribed();
    return await end;
  } finally {
    signal.removeEventListener('abort', onAbort);
    subscribing.then(
      (cancel) => cancel(),
      () => undefined,
    );
  }
}
