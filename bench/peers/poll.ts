import { setTimeout as sleep } from 'node:timers/promises';
import { getErrorMessage } from '../../lib/errors.js';

export class TooLate extends Error {}

/**
 * Returns the first result of `look` that is neither false nor undefined. A cluster refuses requests while it starts or
 * elects a leader, so an error counts only if the last look before the deadline throws it. Otherwise throws TooLate.
 */
export async function poll<T>(
  what: string,
  look: () => T | false | undefined | Promise<T | false | undefined>,
  { everyMs = 100, patienceMs = 120_000 } = {},
): Promise<T> {
  const deadline = Date.now() + patienceMs;
  for (let isLast = false; !isLast; await sleep(everyMs)) {
    isLast = Date.now() > deadline;
    try {
      const found = await look();
      if (found !== false && found !== undefined) return found;
    } catch (cause) {
      if (isLast) throw new Error(`${what}: ${getErrorMessage(cause)}`, { cause });
    }
  }
  throw new TooLate(`${what}: not so after ${patienceMs / 1000} s`);
}
