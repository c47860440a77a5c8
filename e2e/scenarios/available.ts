import type { TestContext } from 'node:test';
import { SoftwareUnavailable } from '../lab/cache.js';
import { foldersOf, INSTALLED, NEWEST, useSoftware, usualSoftware } from '../lab/software.js';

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

/**
 * Gives this test's labs Debian's newest engine instead of the installed one. An engine that was chosen for the whole
 * run stays. Returns false if the test is skipped, as by `available`.
 */
export async function useNewerEngine(t: TestContext): Promise<boolean> {
  const usual = usualSoftware();
  const software = { ...usual, engine: usual.engine === INSTALLED ? NEWEST : usual.engine };
  if (!(await available(t, foldersOf(software)))) return false;
  useSoftware(software);
  t.after(() => useSoftware(usual));
  return true;
}
