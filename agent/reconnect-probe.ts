/**
 * Probes unreachable managers to notice at once when they come back. When the network works again, a node should not
 * have to wait for the end of its backoff, or for TCP, which retransmits at ever longer intervals.
 */
import { pause, type Clock, type Millis } from '../lib/clock.js';

/**
 * The time between two probes of one manager, and the timeout of each probe. A manager that takes longer to accept a
 * connection is never found by a probe, so the agent reaches it only through its normal reconnection attempts.
 */
const PROBE_INTERVAL: Millis = 250;
/** The time between two probes of a manager that is reachable. */
const REACHABLE_PROBE_INTERVAL: Millis = 5_000;

/** Returns whether the address accepts a TCP connection, and closes it at once. False when aborted. */
export type TcpProbe = (addr: string, signal: AbortSignal) => Promise<boolean>;

/**
 * Resolves when a manager that was unreachable accepts a connection, or when aborted. A reachable manager is probed
 * only rarely: the network is not its problem, and it may already be overloaded.
 */
export async function waitForManagerToReturn(
  addrs: readonly string[],
  { clock, canConnect, signal }: { clock: Clock; canConnect: TcpProbe; signal: AbortSignal },
): Promise<void> {
  const done = new AbortController();
  const combined = AbortSignal.any([signal, done.signal]);
  const watch = async (addr: string): Promise<void> => {
    let wasUnreachable = false;
    while (!combined.aborted) {
      const next = pause(clock, PROBE_INTERVAL, combined);
      const timeoutController = new AbortController();
      void next.then(() => timeoutController.abort());
      const isReachable = await canConnect(addr, timeoutController.signal);
      if (isReachable && wasUnreachable) return;
      wasUnreachable = !isReachable;
      await (isReachable ? pause(clock, REACHABLE_PROBE_INTERVAL, combined) : next);
    }
  };
  try {
    await Promise.race(addrs.map(watch));
  } finally {
    done.abort();
  }
}
