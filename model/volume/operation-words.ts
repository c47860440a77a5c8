/** Texts for users about an operation on a volume, such as a move, a backup or a restore. Pure. */
import { nanosToMillis, type Nanos } from '../../lib/clock.js';
import type { Volume, VolumeOperation, VolumeProgress } from '../../proto/types.js';
import { bytesSize } from '../../lib/human.js';

export type OperationName = VolumeOperation['kind'] | Exclude<VolumeOperation['promotion'], 'none'>;

export const operationName = ({ kind, promotion }: VolumeOperation): OperationName =>
  promotion === 'none' ? kind : promotion;

/** Describes what a running operation is doing. */
export function operationDoing({ progress, attempts }: VolumeOperation, amount = amountOf): string {
  if (!progress) return 'waiting for its turn';
  const notes = [
    amount(progress),
    progress.expected_pause > 0 ? `expected pause: ${duration(progress.expected_pause)}` : '',
    attempts > 1 ? 'begun again by a new leader' : '',
  ].filter((note) => note !== '');
  return `${progress.step}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

/** Describes the result of a finished operation. */
export const operationResult = ({ message, paused, promotion }: VolumeOperation): string =>
  // In a failover, the outage began before the tasks were stopped, so `paused` would understate it.
  message + (paused > 0 && promotion !== 'failover' ? `. Its tasks were stopped for ${duration(paused)}` : '');

export function operationEnding(ref: string, operation: VolumeOperation): string {
  const { state } = operation;
  if (state === 'succeeded') return `${ref}: ${operationResult(operation)}`;
  return `the ${operationName(operation)} of ${ref} has ${state === 'failed' ? 'failed' : 'not finished'}: ${operationResult(operation)}`;
}

export function amountOf({ bytes, total_bytes: total }: VolumeProgress): string {
  if (total > 0) return `${bytesSize(Math.min(bytes, total))} of ${bytesSize(total)}`;
  return bytes > 0 ? bytesSize(bytes) : '';
}

export function duration(nanos: Nanos): string {
  const seconds = nanosToMillis(nanos) / 1000;
  if (seconds >= 120) return `${Math.round(seconds / 60)} minutes`;
  return `${seconds >= 10 ? Math.round(seconds) : Number(seconds.toFixed(1))} s`;
}

/** Returns for example "a backup". */
export const operationOf = ({ operation }: Volume): string =>
  operation ? `a ${operationName(operation)}` : 'an operation';
