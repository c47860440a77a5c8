import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';

/** Runs a step that the agent can do without, and only logs its failure. */
export async function runBestEffort(log: Log, failureMessage: string, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    log.error({ err: getErrorMessage(error) }, failureMessage);
  }
}
