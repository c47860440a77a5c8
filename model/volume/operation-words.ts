/** The words for an operation on a volume. Pure. */
import { nanosToMillis, type Nanos } from '../../lib/clock.js';
import type { VolumeOperation, VolumeProgress } from '../../proto/types.js';
import { bytesSize } from '../../lib/human.js';

/** A file or a pipe gets each new line, so there the amount changes only at each tenth. */
export function operationLine(
  ref: string,
  operation: VolumeOperation,
  { isTerminal }: { isTerminal: boolean },
): string {
  const { progress, attempts } = operation;
  if (!progress) return `${ref}: waiting for its turn`;
  const notes = [
    isTerminal ? amountOf(progress) : tenthsOf(progress),
    progress.expected_pause > 0 ? `expected pause: ${duration(progress.expected_pause)}` : '',
    attempts > 1 ? 'begun again by a new leader' : '',
  ].filter((note) => note !== '');
  return `${ref}: ${progress.step}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

/** Returns the result of an operation that has ended. */
export function operationEnding(ref: string, { kind, state, message, paused }: VolumeOperation): string {
  const pause = paused > 0 ? `. Its tasks were stopped for ${duration(paused)}` : '';
  if (state === 'succeeded') return `${ref}: ${message}${pause}`;
  return `the ${kind} of ${ref} has ${state === 'failed' ? 'failed' : 'not finished'}: ${message}${pause}`;
}

function amountOf({ bytes, total_bytes: total }: VolumeProgress): string {
  if (total > 0) return `${bytesSize(Math.min(bytes, total))} of ${bytesSize(total)}`;
  return bytes > 0 ? bytesSize(bytes) : '';
}

function tenthsOf({ bytes, total_bytes: total }: VolumeProgress): string {
  return total > 0 ? `${10 * Math.floor((10 * Math.min(bytes, total)) / total)}% of ${bytesSize(total)}` : '';
}

function duration(nanos: Nanos): string {
  const seconds = nanosToMillis(nanos) / 1000;
  if (seconds >= 120) return `${Math.round(seconds / 60)} minutes`;
  return `${seconds >= 10 ? Math.round(seconds) : Number(seconds.toFixed(1))} s`;
}
