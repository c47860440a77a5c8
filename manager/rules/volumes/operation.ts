/** How an operation begins and ends in a volume's record. Pure. */
import { millisToNanos, parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isScheduledTest } from '../../../model/volume/restore-tests.js';
import { makeVolumeOperation } from '../../../proto/blank.js';
import type { VolumeOperationInput } from '../../../proto/gen/swarm/v1/VolumeOperation.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

export const updated = (object: Volume): StoreChange => ({ action: 'update', kind: 'volume', object });

/** Returns the stored records that have the operation of this one. Most operations have only one. */
export function sharingOperation(view: StoreView, { id, operation }: Volume): Volume[] {
  if (!operation) return [];
  return (operation.volumes.length > 0 ? operation.volumes : [id])
    .flatMap((each) => view.volumes.get(each) ?? [])
    .filter((volume) => volume.operation?.id === operation.id);
}

/** Returns the mark for the copy that the present attempt fills. */
export const markOf = ({ id, attempts }: VolumeOperation): string => `${id}-${attempts}`;

/** Throws VOLUME_BUSY while an operation runs. */
export function checkIdle({ name, operation }: Volume): void {
  if (operation) throw swarmError('VOLUME_BUSY', { name, kind: operation.kind });
}

/** Throws VOLUME_BUSY unless a new operation can begin. */
export function checkFree(volume: Volume): void {
  if (volume.operation && !isScheduledTest(volume.operation)) checkIdle(volume);
}

/** Returns the volume with a new operation, which the leader then begins. Ends a scheduled test. Throws VOLUME_BUSY. */
export function withOperation(volume: Volume, wish: VolumeOperationInput & { id: string }, now: Millis): Volume {
  checkFree(volume);
  const free = ended(volume, { state: 'cancelled', message: `it has given way to a ${wish.kind ?? 'move'}` }, now);
  const progress = { step: 'waiting for its turn' };
  return { ...free, operation: makeVolumeOperation({ ...wish, requested_at: rfc3339(now), progress }) };
}

/** Returns the volume with its tasks free to run. */
export function released(volume: Volume, now: Millis): Volume {
  const { hold, operation } = volume;
  // A new volume is held too, but no task waits for it.
  const isUnused = !volume.in_use && volume.services.length === 0;
  if (!hold || !operation || isUnused) return { ...volume, hold: null };
  const paused = operation.paused + millisToNanos(Math.max(0, now - parseTime(hold.since)));
  return { ...volume, hold: null, operation: { ...operation, paused } };
}

/** Returns the volume after its operation. */
export function ended(volume: Volume, end: Pick<VolumeOperation, 'state' | 'message'>, now: Millis): Volume {
  const { operation, history, ...rest } = released(volume, now);
  if (!operation) return volume;
  // The message may be a node's. If the store refused it as too large, the hold would never end.
  const message = cut(end.message, limits.status_text_bytes_max);
  const all = [...history, { ...operation, state: end.state, message, ended_at: rfc3339(now) }];
  return { ...rest, operation: null, history: all.slice(-limits.volume_history_max) };
}
