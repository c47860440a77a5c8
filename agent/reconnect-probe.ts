/**
 * Probes unreachable managers to notice at once when they come back. When the network works again, a node should not
 * have to wait for the end of its backoff, or for TCP, which retransmits at ever longer intervals.
 */
import { pause, type Clock, type Millis } from '../lib/clock.js';

/**
 * The time between two probes of one manager, and the timeout of each probe. If connecting takes longer, only the
 * regular connection attempts succeed.
 */
const PERIOD: Millis = 250;
/** The time between two probes of a manager that is reachable. */
const CALM_PERIOD: Millis = 5_000;

/** Returns whether the address accepts a TCP connection, and closes it at once. False when aborted. */
export type Knock = (addr: string, signal: AbortSignal) => Promise<boolean>;

/**
 * Resolves when a manager that was unreachable accepts a connection, or when aborted. A reachable manager is probed
 * only rarely: the network is not its problem, and it may already be overloaded.
 */
export async function untilBack(
  addrs: readonly string[],
  { clock, knock, signal }: { clock: Clock; knock: Knock; signal: AbortSignal },
): Promise<void> {
  const over = new AbortController();
  const both = AbortSignal.any([signal, over.signal]);
  const watch = async (addr: string): Promise<void> => {
    let wasSilent = false;
    while (!both.aborted) {
      const next = pause(clock, PERIOD, both);
      const timely = new AbortController();
      void next.then(() => timely.abort());
      const answers = await knock(addr, timely.signal);
      if (answers && wasSilent) return;
      wasSilent = !answers;
      await (answers ? pause(clock, CALM_PERIOD, both) : next);
    }
  };
  try {
    await Promise.race(addrs.map(watch));
  } finally {
    over.abort();
  }
}
