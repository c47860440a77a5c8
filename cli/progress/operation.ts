/** Renders the progress of an operation on volume data: a move, a backup or a restore. */
import { formatProgressBytes } from '../../model/volume/operation-text.js';
import type { Io } from '../app.js';
import type { ProgressLine } from './display.js';

/**
 * Returns the progress lines for the operation's current step. `describe` returns the step's text, and formats the byte
 * count with the function that it is given. It is called twice, to get the text with and without that count.
 *
 * A terminal shows only the text with the count. A file or a pipe gets the text without the count once for each step,
 * and the text with the count only occasionally. The `key` says which step such a line belongs to.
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
