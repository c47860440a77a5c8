/** Waits until something is healthy, and stays so. */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf, SwarmError } from '../../lib/errors.js';

const PAUSE_MS: Millis = 500;

export interface Patience {
  timeout: Millis;
  /** How long there must be no trouble. */
  steady?: Millis;
}

/**
 * Calls `look` until it finds no trouble. Returns the last trouble if there still is one after the timeout. An expected
 * error counts as trouble, because daemons restart meanwhile.
 */
export async function untilHealthy(
  clock: Clock,
  look: () => Promise<string | undefined>,
  { timeout, steady = 0 }: Patience,
): Promise<string | undefined> {
  const deadline = clock.monotonic() + timeout;
  let healthySince: Millis | undefined;
  for (;;) {
    const trouble = await look().catch((error: unknown) => {
      if (error instanceof SwarmError) return messageOf(error);
      throw error;
    });
    const now = clock.monotonic();
    healthySince = trouble === undefined ? (healthySince ?? now) : undefined;
    if (healthySince !== undefined && now - healthySince >= steady) return undefined;
    if (trouble !== undefined && now >= deadline) return trouble;
    await sleep(clock, PAUSE_MS);
  }
}
