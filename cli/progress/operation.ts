/** Renders the progress of an operation on data: a move, a backup or a restore. */
import { formatProgressBytes } from '../../model/volume/operation-text.js';
import type { Io } from '../app.js';
import type { ProgressLine } from './display.js';

/**
 * `describe` returns what the operation is doing, and formats the amount done with the function that it is given. A
 * file or a pipe gets a line for every step, but only occasional updates of the amount.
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
