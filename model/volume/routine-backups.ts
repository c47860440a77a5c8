/**
 * Keeps frequent backups from crowding out everything else, in the timeline and in a record's history. A scheduled
 * backup is routine if it follows a good backup of the same hour, and has not failed itself.
 */
import { HOUR, parseTime } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { StackOperation, VolumeOperation } from '../../proto/types.js';

export type PastOperation = Pick<
  VolumeOperation | StackOperation,
  'id' | 'kind' | 'state' | 'automatic' | 'suspect' | 'requested_at'
>;

/** The scheduler counts its retries in these, and a stack's backup reads the results of its volumes there. */
const LATEST_KEPT = 4;

const getHour = ({ requested_at }: PastOperation): number => Math.floor(parseTime(requested_at) / HOUR);
const isGood = ({ state, suspect }: PastOperation): boolean => state === 'succeeded' && !suspect;

/** `history` is oldest first, and may include the operation. */
export function isRoutineBackup(operation: PastOperation, history: readonly PastOperation[]): boolean {
  if (operation.kind !== 'backup' || !operation.automatic) return false;
  if (operation.state !== 'running' && !isGood(operation)) return false;
  const index = history.findIndex(({ id }) => id === operation.id);
  const previous = (index < 0 ? history : history.slice(0, index)).at(-1);
  return previous?.kind === 'backup' && isGood(previous) && getHour(previous) === getHour(operation);
}

/** Appends an operation that has ended. A full history loses its oldest routine backup, or else its oldest entry. */
export function appendToHistory<Operation extends PastOperation>(
  history: readonly Operation[],
  ended: Operation,
): Operation[] {
  const all = [...history, ended];
  if (all.length <= limits.volume_history_max) return all;
  const dropped = all.slice(0, -LATEST_KEPT).find((past) => isRoutineBackup(past, all));
  return all.filter((past) => past !== dropped).slice(-limits.volume_history_max);
}
