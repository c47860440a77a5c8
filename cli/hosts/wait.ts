/** Polls a health check until it passes, and keeps passing. */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';

const POLL_INTERVAL_MS: Millis = 500;

export interface HealthWaitOptions {
  timeout: Millis;
  /** How long the check must pass without interruption. */
  minHealthyTime?: Millis;
}

/**
 * Calls `check` until it finds no problem. Returns the last problem if there still is one after the timeout. A
 * SwarmError counts as a problem and is retried, because daemons restart during the wait.
 */
export async function pollUntilHealthy(
  clock: Clock,
  check: () => Promise<string | undefined>,
  { timeout, minHealthyTime = 0 }: HealthWaitOptions,
): Promise<string | undefined> {
  const deadline = clock.monotonic() + timeout;
  let healthySince: Millis | undefined;
  for (;;) {
    const problem = await check().catch((error: unknown) => {
      if (error instanceof SwarmError) return getErrorMessage(error);
      throw error;
    });
    const now = clock.monotonic();
    healthySince = problem === undefined ? (healthySince ?? now) : undefined;
    if (healthySince !== undefined && now - healthySince >= minHealthyTime) return undefined;
    if (problem !== undefined && now >= deadline) return problem;
    await sleep(clock, POLL_INTERVAL_MS);
  }
}
