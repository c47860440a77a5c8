/**
 * Decides which backup sets stay, although the counts of `keep` no longer cover them. The backups of their volumes stay
 * with them. Pure.
 */
import { HOUR, MINUTE, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { PINNED_SETS_LEVEL } from '../../../model/features/levels.js';
import { findWrittenBackupPolicy } from '../../../model/stack/backup.js';
import { lacksVolumes } from '../../../model/stack/partial-set.js';
import { addPin, listPins } from '../../../model/stack/pinned-sets.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { BackupSet, SetPin, StackBackup } from '../../../proto/types.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreMoment, StoreView } from '../../store/types.js';

/** Sets of the same minute of two hours are not exactly an hour apart. */
const TURN_JITTER: Millis = MINUTE;

/** `sets` are those of one stack and target, oldest first, including the new one. */
export function listSparedSets(sets: readonly BackupSet[], record: StackBackup | undefined, now: Millis): BackupSet[] {
  const pinned = new Set(listPins(record, now).map(({ set }) => set));
  return [
    ...new Set([
      ...sets.filter(({ id }) => pinned.has(id)),
      ...listUndoSets(sets.filter(isBuiltIn), now),
      ...listSetsBehindPartialSets(sets),
    ]),
  ];
}

/**
 * Returns the sets that undo a recent mistake. Counts cannot promise that, since sets between two turns use them up.
 * Unchanged data gets no new set, so a set is as recent as the one that has followed it.
 */
function listUndoSets(sets: readonly BackupSet[], now: Millis): BackupSet[] {
  const kept: BackupSet[] = [];
  for (const [index, set] of sets.entries()) {
    const [earlier, later] = [kept.at(-1), sets[index + 1]];
    const followedAt = later ? parseTime(later.time) : Infinity;
    const age = now - followedAt;
    // restic keeps the last backup of each hour too, so that both choose the same sets.
    const isHourly =
      Math.floor(parseTime(set.time) / HOUR) < Math.floor(followedAt / HOUR) ||
      (earlier !== undefined && followedAt - parseTime(earlier.time) > HOUR + TURN_JITTER);
    if (age <= limits.undo_each_set_ms || (isHourly && age <= limits.undo_hourly_ms + HOUR)) kept.push(set);
  }
  return kept;
}

/**
 * A partial set must not push out what it lacks. So it keeps the last complete set before it, and for each missing
 * volume the last set that has it.
 */
function listSetsBehindPartialSets(sets: readonly BackupSet[]): BackupSet[] {
  const good = sets.filter(({ suspect }) => !suspect);
  return good.flatMap((set, index) => {
    if (!lacksVolumes(set)) return [];
    const earlier = good.slice(0, index);
    const lastWithVolumes = set.missing_volumes.flatMap(
      ({ id }) => earlier.findLast((other) => !other.missing_volumes.some((missing) => missing.id === id)) ?? [],
    );
    return [...lastWithVolumes, ...earlier.filter((other) => !lacksVolumes(other)).slice(-1)];
  });
}

/** Returns the stack's pins after a backup. A `keep` that the owner has written counts such sets like any other. */
export function pinResult(moment: StoreMoment, { id, pins, operation }: StackBackup, set: string): SetPin[] {
  const hasOwnKeep = Boolean(findWrittenBackupPolicy(moment.view.services.byStack(id))?.keep);
  if (operation?.automatic || hasOwnKeep || !canPin(moment.view)) return pins;
  return addPin(pins, { set, cause: operation?.precedes_upgrade ? 'upgrade' : 'request' }, moment.now);
}

/** Returns the pins of a stack that has been removed, or undefined if its last set has one already. */
export function pinLastSet(moment: StoreMoment, { pins, status, partial_set }: StackBackup): SetPin[] | undefined {
  const set = partial_set?.id ?? status.last_snapshot;
  const isPinned = pins.some((pin) => pin.set === set && pin.cause === 'removal');
  if (set === '' || isPinned || !canPin(moment.view)) return undefined;
  return addPin(pins, { set, cause: 'removal' }, moment.now);
}

export const canPin = (view: StoreView): boolean => getClusterLevel(view) >= PINNED_SETS_LEVEL;
