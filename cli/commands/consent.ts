/** The flags and prompts with which a user answers questions (model/questions/README.md). */
import type { Command } from 'commander';
import { swarmError } from '../../lib/errors.js';
import { isQuestionCode, questionErrors, type QuestionCode } from '../../lib/errors/questions.js';
import { isAnswered, listConsents, parseConsent } from '../../model/questions/consent.js';
import type { ConsentOptions } from '../../model/questions/consent.js';
import { describeQuestion, listAskedQuestions } from '../../model/questions/question.js';
import type { App } from '../app.js';
import { confirm, isInteractive } from '../confirm.js';
import { formatPromptedRisk } from '../render/warning.js';

export const addAcceptOption = (command: Command): Command =>
  command.option(
    '--accept <question>',
    'Answer a question with yes: one finding as the error names it, or all of CODE=OBJECT or of CODE (repeatable)',
    (value: string, earlier: string[] = []) => [...earlier, parseConsent(value)],
  );

/** Makes a flag of the command, such as "--yes", the same as `--accept` with these codes. */
export const acceptWithFlag = (command: Command, flag: string, codes: readonly QuestionCode[]): Command =>
  command.on(`option:${flag.slice('--'.length)}`, () =>
    command.setOptionValue('accept', [...(command.opts<ConsentOptions>().accept ?? []), ...codes]),
  );

/** Adds the options of a command that changes services. */
export function addConsentOptions(command: Command): Command {
  addAcceptOption(command)
    .option('--accept-older-data', 'Go on even if a service gets older data than it has last written')
    .option('--accept-empty-data', 'Go on even if a service leaves its data behind, and starts without it');
  acceptWithFlag(command, '--accept-older-data', ['OLDER_DATA']);
  return acceptWithFlag(command, '--accept-empty-data', ['EMPTY_DATA']);
}

/**
 * Runs `change`. If it is refused with questions and the user is at a terminal, asks them, and runs `change` again. With
 * `--yes` the refusal stands: scripts pass that flag for confirmations, and have never agreed to these risks.
 */
export async function runWithConsentPrompts<Result>(
  app: App,
  { accept = [] }: ConsentOptions,
  change: (consent: ConsentOptions) => Promise<Result>,
): Promise<Result> {
  try {
    return await change({ accept });
  } catch (error) {
    const open = listAskedQuestions(error).filter((question) => !isAnswered(question, { accept }));
    if (open.length === 0 || !isInteractive(app)) throw error;
    for (const question of open) {
      if (!isQuestionCode(question.code)) throw error;
      app.io.err(`${formatPromptedRisk(describeQuestion(question))}\n`);
      if (!(await confirm(app, questionErrors[question.code].prompt)))
        throw swarmError('CANCELLED', { why: 'nothing was changed' });
    }
    return runWithConsentPrompts(app, { accept: [...accept, ...listConsents(open)] }, change);
  }
}
