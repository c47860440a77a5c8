/**
 * Texts for users about an operation on a volume, such as a move, a backup or a restore. A move whose `promotion` is a
 * switchover or a failover copies nothing, but promotes a database's standby. A pause is the time for which the
 * operation stops the volume's tasks. Pure.
 */
import { nanosToMillis, type Nanos } from '../../lib/clock.js';
import type { Volume, VolumeOperation, VolumeProgress } from '../../proto/types.js';
import { formatDockerBytes } from '../../lib/human.js';

export type VolumeOperationName = VolumeOperation['kind'] | Exclude<VolumeOperation['promotion'], 'none'>;

export const getOperationName = ({ kind, promotion }: VolumeOperation): VolumeOperationName =>
  promotion === 'none' ? kind : promotion;

/** Describes what a running operation is doing. */
export function describeOperationProgress(
  { progress, attempts }: VolumeOperation,
  formatAmount = formatProgressBytes,
): string {
  if (!progress) return 'waiting for its turn';
  const notes = [
    formatAmount(progress),
    progress.expected_pause > 0 ? `expected pause: ${formatPauseDuration(progress.expected_pause)}` : '',
    attempts > 1 ? 'begun again by a new leader' : '',
  ].filter((note) => note !== '');
  return `${progress.step}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

/** Describes the result of a finished operation. */
export const describeOperationResult = ({ message, paused, promotion }: VolumeOperation): string =>
  // `paused` is how long the tasks were stopped. It is left out for a failover, whose outage began before the tasks
  // were stopped, and so was longer.
  message +
  (paused > 0 && promotion !== 'failover' ? `. Its tasks were stopped for ${formatPauseDuration(paused)}` : '');

export function describeOperationOutcome(ref: string, operation: VolumeOperation): string {
  const { state } = operation;
  if (state === 'succeeded') return `${ref}: ${describeOperationResult(operation)}`;
  return `the ${getOperationName(operation)} of ${ref} has ${state === 'failed' ? 'failed' : 'not finished'}: ${describeOperationResult(operation)}`;
}

export function formatProgressBytes({ bytes, total_bytes: total }: VolumeProgress): string {
  if (total > 0) return `${formatDockerBytes(Math.min(bytes, total))} of ${formatDockerBytes(total)}`;
  return bytes > 0 ? formatDockerBytes(bytes) : '';
}

export function formatPauseDuration(nanos: Nanos): string {
  const seconds = nanosToMillis(nanos) / 1000;
  if (seconds >= 120) return `${Math.round(seconds / 60)} minutes`;
  return `${seconds >= 10 ? Math.round(seconds) : Number(seconds.toFixed(1))} s`;
}

/** Returns for example "a backup". */
export const describeCurrentOperation = ({ operation }: Volume): string =>
  operation ? `a ${getOperationName(operation)}` : 'an operation';
