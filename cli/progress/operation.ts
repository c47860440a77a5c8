/** The progress of an operation on data: a move, a backup or a restore. */
import { amountOf } from '../../model/volume/operation-words.js';
import type { Io } from '../app.js';
import type { ProgressLine } from './display.js';

/** `describe`: says what the operation does, with the given words for its amount. A file or a pipe gets every step. */
export function renderOperation(
  { terminalSize }: Pick<Io, 'terminalSize'>,
  subject: string,
  describe: (amount: typeof amountOf) => string,
): ProgressLine[] {
  const [step, whole] = [`${subject}: ${describe(() => '')}`, `${subject}: ${describe(amountOf)}`];
  if (terminalSize) return [whole];
  return whole === step ? [step] : [step, { key: step, text: whole }];
}
