/** A node's side of FREEZE_SIGNALS, by which the writers of several nodes are frozen at one instant. */
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { raceWithAbort, runWithTimeout } from '../../lib/timeout.js';
import { FREEZE_SIGNALS } from '../../model/volume/calls/freeze.js';
import type { NodeCallContext } from '../server/calls.js';

export interface FreezeBarrier {
  /** Resolves when all nodes are ready to freeze. */
  awaitAllReady(): Promise<void>;
  reportFrozen(): Promise<void>;
  awaitAllFrozen(signal: AbortSignal): Promise<void>;
}

const done = (): Promise<void> => Promise.resolve();
/** For a freeze on only this node. */
export const NO_BARRIER: FreezeBarrier = { awaitAllReady: done, reportFrozen: done, awaitAllFrozen: done };

export function createBarrier(context: NodeCallContext, clock: Clock): FreezeBarrier {
  const chunks = context.upload.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer, undefined>;
  const createGoneError = (): Error => swarmError('CANCELLED', { why: 'the manager has gone' });
  const receive = async (wanted: string, signal: AbortSignal): Promise<void> => {
    const limit = { ms: limits.node_call_silence_ms, createTimeoutError: createGoneError, signal };
    for (;;) {
      const { value } = await runWithTimeout(clock, limit, (signal) => raceWithAbort(chunks.next(), signal));
      if (!value) throw createGoneError();
      if (value.includes(wanted)) return;
    }
  };
  return {
    awaitAllReady: async () => {
      await context.download(Buffer.from(FREEZE_SIGNALS.ready));
      await receive(FREEZE_SIGNALS.freeze, context.signal);
    },
    reportFrozen: () => context.download(Buffer.from(FREEZE_SIGNALS.frozen)),
    awaitAllFrozen: (signal) => receive(FREEZE_SIGNALS.thaw, signal),
  };
}
