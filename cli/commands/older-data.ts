/** The consent that a command needs before it gives a service older data. */
import { Option } from 'commander';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import type { DataConsent } from '../../stackfiles/deploy/consent.js';
import type { App } from '../app.js';
import { confirm } from './shared.js';

export const createOlderDataOption = (): Option =>
  new Option('--accept-older-data', 'Go on even if a service gets older data than it has last written');

/** Runs `change`. If that is refused for older data, a user at a terminal may agree, and it runs again. */
export async function runWithConsent<Result>(
  app: App,
  { acceptOlderData }: DataConsent,
  change: (consent: DataConsent) => Promise<Result>,
): Promise<Result> {
  try {
    return await change({ acceptOlderData });
  } catch (error) {
    if (!hasCode(error, 'OLDER_DATA') || acceptOlderData || !app.io.terminalSize || app.result.isAsked) throw error;
    app.io.err(`Warning: ${messageOf(error)}\n`);
    if (!(await confirm(app, 'Go on with the older data?')))
      throw swarmError('CANCELLED', { why: 'nothing was changed' });
    return change({ acceptOlderData: true });
  }
}
