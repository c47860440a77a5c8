/**
 * Watches for unreachable managers to come back. When the network works again, a node should not have to wait for the
 * end of a pause, or for TCP, which repeats its packets at ever longer intervals.
 */
import { pause, type Clock, type Millis } from '../lib/clock.js';

/**
 * Time between two knocks at one manager, and the timeout of each. If connecting takes longer, only the ordinary
 * attempts succeed.
 */
const PERIOD: Millis = 250;
/** The same for a manager that answers. */
const CALM_PERIOD: Millis = 5_000;

/** Returns whether the address accepts a TCP connection, and closes it at once. False when aborted. */
export type Knock = (addr: string, signal: AbortSignal) => Promise<boolean>;

/**
 * Resolves when a manager that was silent answers, or when aborted. A manager that answers is mostly left alone: the
 * network is not its problem, and it may be overloaded already.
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
