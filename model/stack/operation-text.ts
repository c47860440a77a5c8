/**
 * Texts for users about the backup, restore or restore test of a stack. A restore test restores the stack as a
 * temporary copy, and removes that again. "Project files" are the local files that a deploy has uploaded. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import type { StackOperation } from '../../proto/types.js';
import { formatProgressBytes, formatPauseDuration } from '../volume/operation-text.js';
import { formatVolumeSetting } from '../service/label-settings.js';

const PHASE_DESCRIPTIONS: Record<StackOperation['phase'], string> = {
  preparing: 'fetching project files and images',
  copying: 'copying the volumes',
  storing: 'storing services, secrets, project files and images',
  replacing: 'putting the data in place',
  starting: 'waiting for the services to become healthy',
  removing: 'removing the copy',
};

export const getStackOperationName = ({ kind, rehearsal }: StackOperation): string => (rehearsal ? 'rehearsal' : kind);

/** Describes what a running operation is doing. */
export function describeStackOperationProgress(
  { kind, phase, progress, rehearsal }: StackOperation,
  formatAmount = formatProgressBytes,
): string {
  if (kind === 'backup' && phase === 'preparing') return 'waiting until its services and volumes are ready';
  if (rehearsal && phase === 'starting') return `starting the ${rehearsal.revision === 0 ? 'current' : 'new'} version`;
  if ((phase !== 'copying' && phase !== 'storing') || !progress) return PHASE_DESCRIPTIONS[phase];
  return formatAmount(progress) === '' ? progress.step : `${progress.step} (${formatAmount(progress)})`;
}

/** `paused` is for how long the operation stopped the tasks that write to the volumes. */
export function describeStackOperationOutcome(stack: string, operation: StackOperation): string {
  const { state, message, paused } = operation;
  const result = message + (paused > 0 ? `. Its writers were stopped for ${formatPauseDuration(paused)}` : '');
  if (state === 'succeeded') return `${stack}: ${result}`;
  return `the ${getStackOperationName(operation)} of ${stack} has ${state === 'failed' ? 'failed' : 'not finished'}: ${result}`;
}

/**
 * Returns advice for a backup of a whole stack (a "set") that is suspect: it is empty, or much smaller than the last
 * good one.
 */
export const formatSuspectStackBackupAdvice = (stack: string): string =>
  `If that is right, accept it with "swarm stack backup --accept ${shellQuote(stack)}". ` +
  `Otherwise "swarm stack restore ${shellQuote(stack)}" brings back the last good set. ` +
  `To leave out a queue or a cache, set ${formatVolumeSetting('x-backup', 'false', 'VOLUME')}`;
