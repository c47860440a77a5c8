/** The one place where commands ask yes/no questions, so that `--yes` answers all of them. */
import type { App } from './app.js';

/**
 * Asks as Docker does, before an irreversible action. Any answer but "y" means no. Does not ask with `--yes`, which
 * means yes, or else with `--format json`, which means no.
 */
export async function confirm(
  { io, result, assumesYes }: App,
  question: string,
  signal?: AbortSignal,
): Promise<boolean> {
  if (assumesYes) return true;
  if (result.isJsonRequested) return false;
  return (await io.readLine(`${question} [y/N] `, signal)).trim().toLowerCase() === 'y';
}

/** Whether a person is there to answer. Some questions are only for people, and scripts get a warning or a refusal. */
export const isInteractive = ({ io, result, assumesYes }: App): boolean =>
  io.terminalSize !== undefined && !result.isJsonRequested && !assumesYes;
