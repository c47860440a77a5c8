/** Renders the progress of an operation on data: a move, a backup or a restore. */
import { formatProgressBytes } from '../../model/volume/operation-text.js';
import type { Io } from '../app.js';
import type { ProgressLine } from './display.js';

/**
 * `describe` returns the text of the current step, and formats the bytes done with the function that it is given. It is
 * called twice, to get the text with and without the amount. A terminal shows the text with the amount. If the output
 * is a file or a pipe, each step gets one line, and the line with the amount is repeated only occasionally: its `key`
 * identifies the step.
 */
export function renderOperation(
  { terminalSize }: Pick<Io, 'terminalSize'>,
  subject: string,
  describe: (amount: typeof formatProgressBytes) => string,
): ProgressLine[] {
  const [step, stepWithAmount] = [`${subject}: ${describe(() => '')}`, `${subject}: ${describe(formatProgressBytes)}`];
  if (terminalSize) return [stepWithAmount];
  return stepWithAmount === step ? [step] : [step, { key: step, text: stepWithAmount }];
}
