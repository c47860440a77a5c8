import type { TestContext } from 'node:test';
import { SoftwareUnavailable } from '../lab/cache.js';

/**
 * Waits for software that the test needs. If it cannot be fetched at the moment, skips the test and returns undefined.
 * In CI, the runner counts that as a failure.
 */
export async function available<T>(t: TestContext, fetched: Promise<T>): Promise<T | undefined> {
  try {
    return await fetched;
  } catch (error) {
    if (!(error instanceof SoftwareUnavailable)) throw error;
    t.skip(error.message);
    return undefined;
  }
}
