/** Texts for users about the backup, restore or restore test of a stack. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';
import type { StackOperation } from '../../proto/types.js';
import { amountOf, duration } from '../volume/operation-words.js';

const PHASES: Record<StackOperation['phase'], string> = {
  preparing: 'fetching project files and images',
  copying: 'copying the volumes',
  storing: 'storing services, secrets, project files and images',
  replacing: 'putting the data in place',
  starting: 'waiting for the services to become healthy',
  removing: 'removing the copy',
};

/** Describes what a running operation is doing. */
export function stackOperationDoing({ kind, phase, progress }: StackOperation, amount = amountOf): string {
  if (kind === 'backup' && phase === 'preparing') return 'waiting until its services and volumes are ready';
  if ((phase !== 'copying' && phase !== 'storing') || !progress) return PHASES[phase];
  return amount(progress) === '' ? progress.step : `${progress.step} (${amount(progress)})`;
}

export function stackOperationEnding(stack: string, { kind, state, message, paused }: StackOperation): string {
  const result = message + (paused > 0 ? `. Its writers were stopped for ${duration(paused)}` : '');
  if (state === 'succeeded') return `${stack}: ${result}`;
  return `the ${kind} of ${stack} has ${state === 'failed' ? 'failed' : 'not finished'}: ${result}`;
}

/** Returns advice for a suspect backup set: a backup of a whole stack that is empty, or much smaller than the last. */
export const suspectSetAdvice = (stack: string): string =>
  `If that is right, accept it with "swarm stack backup --accept ${shellQuote(stack)}". ` +
  `Otherwise "swarm stack restore ${shellQuote(stack)}" brings back the last good set. ` +
  'To leave out a queue or a cache, give its volume "x-backup: false"';
