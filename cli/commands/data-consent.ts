/** The flags and questions with which a user accepts that a service gets older data, or starts without its data. */
import type { Command } from 'commander';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { DATA_CONSENTS, type DataConsent } from '../../client/consent.js';
import type { App } from '../app.js';
import { confirm, isInteractive } from '../confirm.js';

const QUESTIONS = {
  acceptOlderData: 'Go on with the older data?',
  acceptEmptyData: 'Go on without that data?',
} satisfies Record<keyof DataConsent, string>;

export const addDataConsentOptions = (command: Command): Command =>
  command
    .option('--accept-older-data', 'Go on even if a service gets older data than it has last written')
    .option('--accept-empty-data', 'Go on even if a service leaves its data behind, and starts without it');

/**
 * Runs `change`. If the managers refuse it for lack of a consent and the user is at a terminal, asks for that consent,
 * and runs `change` again. With `--yes` the refusal stands: scripts pass that flag for other questions, and have never
 * agreed to this loss.
 */
export async function runWithConsentPrompts<Result>(
  app: App,
  { acceptOlderData, acceptEmptyData }: DataConsent,
  change: (consent: DataConsent) => Promise<Result>,
): Promise<Result> {
  const given = { acceptOlderData, acceptEmptyData };
  try {
    return await change(given);
  } catch (error) {
    const missing = DATA_CONSENTS.find(({ code, option }) => hasCode(error, code) && !given[option]);
    if (!missing || !isInteractive(app)) throw error;
    app.io.err(`Warning: ${getErrorMessage(error)}\n`);
    if (!(await confirm(app, QUESTIONS[missing.option]))) throw swarmError('CANCELLED', { why: 'nothing was changed' });
    return runWithConsentPrompts(app, { ...given, [missing.option]: true }, change);
  }
}
