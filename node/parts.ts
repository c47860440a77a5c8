/**
 * A component that can be started and stopped. The daemon is built from a list of such parts, such as its servers and
 * its agent.
 */
import type { StopReason } from '../agent/agent.js';

export interface LifecyclePart {
  /** If this throws, the part must leave nothing running: its `stop` is not called. */
  start?(): Promise<void> | void;
  /** May be called more than once. */
  stop?(reason?: StopReason): Promise<void> | void;
}

/**
 * Combines parts into one that starts them one by one, and stops them in reverse. So a part may use all parts before
 * it. If a part cannot start, those before it are stopped.
 */
export function composeInOrder(parts: readonly LifecyclePart[]): Required<LifecyclePart> {
  const started: LifecyclePart[] = [];
  const stop = async (reason?: StopReason): Promise<void> => {
    for (const part of started.toReversed()) await part.stop?.(reason);
  };
  const start = async (): Promise<void> => {
    try {
      for (const part of parts) {
        await part.start?.();
        started.push(part);
      }
    } catch (error) {
      await stop();
      throw error;
    }
  };
  return { start, stop };
}

/**
 * Like `composeInOrder`, for loops that wait for each other, so that one can only end after another was told to stop.
 * All parts are told to stop, in reverse, before any is awaited.
 */
export function composeStoppingTogether(parts: readonly LifecyclePart[]): Required<LifecyclePart> {
  return {
    start: composeInOrder(parts).start,
    stop: async (reason) => {
      await Promise.all(parts.toReversed().map(async (part) => part.stop?.(reason)));
    },
  };
}
