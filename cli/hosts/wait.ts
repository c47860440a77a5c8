/** Polls a health check until it passes, and keeps passing. */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf, SwarmError } from '../../lib/errors.js';

const PAUSE_MS: Millis = 500;

export interface Patience {
  timeout: Millis;
  /** How long the check must pass without interruption. */
  steady?: Millis;
}

/**
 * Calls `check` until it finds no problem. Returns the last problem if there still is one after the timeout. A
 * SwarmError counts as a problem and is retried, because daemons restart during the wait.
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
