/**
 * `--accept-older-data`: the managers refuse a change that would give a service older data than it last wrote, unless
 * the user consents. An example is a return to a host folder whose data has since been moved into a volume, or to a
 * database that the service has left for another.
 */
import { Option } from 'commander';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import type { OlderDataConsent } from '../../client/consent.js';
import type { App } from '../app.js';
import { confirm, isInteractive } from '../confirm.js';

export const createOlderDataOption = (): Option =>
  new Option('--accept-older-data', 'Go on even if a service gets older data than it has last written');

/**
 * Runs `change`. If the managers refuse it with OLDER_DATA and the user is at a terminal, asks whether to accept the
 * older data, and runs `change` again. `OlderDataConsent` carries that answer, or the value of the flag.
 * With `--yes` the refusal stands: scripts pass that flag for other questions, and have never agreed to this loss.
 */
export async function runWithOlderDataPrompt<Result>(
  app: App,
  { acceptOlderData }: OlderDataConsent,
  change: (consent: OlderDataConsent) => Promise<Result>,
): Promise<Result> {
  try {
    return await change({ acceptOlderData });
  } catch (error) {
    if (!hasCode(error, 'OLDER_DATA') || acceptOlderData || !isInteractive(app)) throw error;
    app.io.err(`Warning: ${getErrorMessage(error)}\n`);
    if (!(await confirm(app, 'Go on with the older data?')))
      throw swarmError('CANCELLED', { why: 'nothing was changed' });
    return change({ acceptOlderData: true });
  }
}
