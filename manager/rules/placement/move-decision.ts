/**
 * Decides whether a volume can move to another node now, and how: by copying it, or, for a PostgreSQL database, by a
 * switchover, which promotes its standby server on the other node. The move request, its preview and all advice to move
 * use this file, so that they agree. Pure.
 */
import { findSwarmError, swarmError } from '../../../lib/errors.js';
import { ensureVolumeWillAllow } from '../../../model/volume/arbiter.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { planMove, type VolumeMovePlan } from './move-plan.js';
import { explainTakeoverObstacle } from './takeover.js';

export type MoveDecision = { kind: 'switchover'; nodeId: string } | ({ kind: 'copy' } & VolumeMovePlan);

/** An empty `nodeId` means the best node. Throws the errors of `ensureVolumeWillAllow` and `planMove`. */
export function decideMove(view: StoreView, volume: Volume, nodeId: string): MoveDecision {
  ensureVolumeWillAllow(view, volume, 'move');
  const standbyNodeId = findStandbyNode(view, volume, nodeId);
  return standbyNodeId
    ? { kind: 'switchover', nodeId: standbyNodeId }
    : { kind: 'copy', ...planMove(view, volume, nodeId) };
}

/** Returns the message with which `swarm volume move` would be refused now, or undefined if the move would begin. */
export function findMoveRefusal(view: StoreView, volume: Volume, nodeId = ''): string | undefined {
  return findSwarmError(() => decideMove(view, volume, nodeId))?.message;
}

/** Returns the node of the standby, if the move is a switchover. Throws MOVE_REFUSED. */
export function findStandbyNode(view: StoreView, volume: Volume, nodeId: string): string | undefined {
  const standby = isStandbyInSync(volume) ? volume.standby?.node_id : undefined;
  if (standby === undefined || ![standby, ''].includes(nodeId)) return undefined;
  const reason = explainTakeoverObstacle(view, volume, standby);
  if (reason !== undefined) throw swarmError('MOVE_REFUSED', { name: volume.name, why: reason });
  return standby;
}
