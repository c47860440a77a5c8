/**
 * Begins and ends operations (moves, backups, restores and restore tests) in a volume's record. An operation may place
 * a "hold", which stops the volume's tasks for a limited time. Pure.
 */
import { assert } from '../../../lib/assert.js';
import { millisToNanos, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { getVolumeActivity, isPartOfBuiltInSet } from '../../../model/volume/activity.js';
import {
  ensureVolumeAllows,
  buildPreemptedResult,
  decideConflict,
  type DataRequest,
} from '../../../model/volume/arbiter.js';
import { withPastOperation } from '../../../model/volume/secondary-backups.js';
import { makeVolumeOperation } from '../../../proto/blank.js';
import type { VolumeOperationInput } from '../../../proto/gen/swarm/v1/VolumeOperation.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { checkLoneRestore } from './lone-restore.js';

export const buildVolumeUpdate = (object: Volume): StoreChange => ({ action: 'update', kind: 'volume', object });

/** Returns all stored records that share this volume's operation. Most operations have only one. */
export function listOperationVolumes(view: StoreView, { id, operation }: Volume): Volume[] {
  if (!operation) return [];
  return (operation.volumes.length > 0 ? operation.volumes : [id])
    .flatMap((each) => view.volumes.get(each) ?? [])
    .filter((volume) => volume.operation?.id === operation.id);
}

/** Returns the mark for the copy of the volume that the operation's current attempt fills. */
export const getAttemptMark = ({ id, attempts }: VolumeOperation): string => `${id}-${attempts}`;

/**
 * Returns the volume ready for `request`, the kind of work that is asked for: its current operation is ended if the
 * request preempts it. Throws the errors of `ensureVolumeAllows`.
 */
export function withPreemption({ view, now }: StoreMoment, volume: Volume, request: DataRequest): Volume {
  ensureVolumeAllows(view, volume, request);
  return decideConflict(request, getVolumeActivity(volume, view)) === 'preempt'
    ? withOperationEnded(volume, buildPreemptedResult(request), now)
    : volume;
}

/**
 * Returns the volume with a new operation, which the leader then begins. With `alone`, the volume is restored even if
 * it belongs to one member of a clustered data store, such as etcd. Throws the errors of `ensureVolumeAllows` and
 * `checkLoneRestore`.
 */
export function withOperation(
  moment: StoreMoment,
  volume: Volume,
  request: DataRequest,
  { alone = false, ...input }: VolumeOperationInput & { id: string; alone?: boolean },
): Volume {
  if (input.kind === 'restore' && !input.stack && !alone)
    checkLoneRestore(moment.view, volume, { isAutomatic: input.automatic ?? false });
  const idleVolume = withPreemption(moment, volume, request);
  assert(!idleVolume.operation, 'a volume has one operation at a time');
  const progress = { step: 'waiting for its turn' };
  return {
    ...idleVolume,
    operation: makeVolumeOperation({ ...input, requested_at: formatRfc3339(moment.now), progress }),
  };
}

/**
 * Returns the write that lets a move in progress stop its tasks, even if their clustered data store loses its quorum.
 */
export const buildForcedMove = ({ operation, ...volume }: Volume): StoreChange =>
  buildVolumeUpdate({ ...volume, operation: operation && { ...operation, ignores_quorum: true } });

/** Returns the volume with these results in its running operation. */
export const withOperationResult = (volume: Volume, result: Partial<VolumeOperation>): Volume => ({
  ...volume,
  operation: volume.operation && { ...volume.operation, ...result },
});

/** Returns the volume without its hold, so that its tasks may run. The hold's duration is added to the operation. */
export function withHoldReleased(volume: Volume, now: Millis): Volume {
  const { hold, operation } = volume;
  // A new volume that no service uses yet is held too. No task was stopped then, so no duration is added.
  const isUnused = !volume.in_use && volume.services.length === 0;
  if (!hold || !operation || isUnused) return { ...volume, hold: null };
  const paused = operation.paused + millisToNanos(Math.max(0, now - parseTime(hold.since)));
  return { ...volume, hold: null, operation: { ...operation, paused } };
}

/** Returns the volume with its operation moved into the history, and its hold released. */
export function withOperationEnded(
  volume: Volume,
  result: Pick<VolumeOperation, 'state' | 'message'> & { warnings?: readonly string[] },
  now: Millis,
): Volume {
  const { operation, ...rest } = withHoldReleased(volume, now);
  if (!operation) return volume;
  // The message may come from a node. Truncate it: if the cluster store rejected this write as too large, the operation
  // and its hold would never end.
  const message = truncateToBytes(result.message, limits.status_text_bytes_max);
  const warnings = (result.warnings ?? [])
    .slice(0, limits.volume_warnings_max)
    .map((text) => truncateToBytes(text, limits.status_text_bytes_max));
  const ended = { ...operation, state: result.state, message, warnings, ended_at: formatRfc3339(now) };
  return withPastOperation({ ...rest, operation: null }, ended, isPartOfBuiltInSet(ended));
}
