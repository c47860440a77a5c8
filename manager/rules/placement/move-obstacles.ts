/**
 * Explains to users what would keep the move of a volume to another node from succeeding. A move stops the volume's
 * tasks. If they belong to a quorum-based service such as etcd, it waits until the other members are available. Pure.
 */
import { SwarmError } from '../../../lib/errors.js';
import type { UnavailableMember } from '../../../model/disruption/availability.js';
import { describeMemberWait, isMemberBroken } from '../../../model/disruption/member-wait.js';
import { ensureEngineVolume } from '../../../model/volume/host-folder.js';
import type { Volume } from '../../../proto/types.js';
import { decideStop } from '../disruption/budget.js';
import { listTasksOnTrueCopy } from '../volumes/find.js';
import type { StoreMoment } from '../../store/types.js';
import { decideMove, type MoveDecision } from './move-decision.js';

/**
 * Returns a member of the tasks' quorum that is unavailable and will not recover by itself, if stopping the volumes'
 * tasks would have to wait for it (`awaited`). Only tasks on the true copy of a volume count. `moment` is the
 * cluster store's content with the current time.
 */
function findBrokenPeer(moment: StoreMoment, volumes: readonly Volume[]): UnavailableMember | undefined {
  const { awaited } = decideStop(
    moment,
    volumes.flatMap((volume) => listTasksOnTrueCopy(moment.view, volume)),
  );
  return awaited && isMemberBroken(awaited) ? awaited : undefined;
}

/** Returns why a move of these volumes would wait until a user acts: a peer in their quorum group is broken. */
export function findMoveObstacle(moment: StoreMoment, volumes: readonly Volume[]): string | undefined {
  const peer = findBrokenPeer(moment, volumes);
  return peer && `a move of the volume ${volumes[0]?.name} would wait for ${describeMemberWait(peer)}`;
}

/**
 * Decides how to move the volume to the node `nodeId`, or to the best node if `nodeId` is "". In the latter case, if
 * the move is refused while a quorum member is broken, a warning is added to the error. A drain shows this error and
 * then suggests setting a deadline, but a deadline would stop the task without waiting, and risk the quorum.
 */
export function decideRequestedMove(moment: StoreMoment, volume: Volume, nodeId: string): MoveDecision {
  ensureEngineVolume(volume);
  try {
    return decideMove(moment.view, volume, nodeId);
  } catch (error) {
    const peer = nodeId === '' ? findBrokenPeer(moment, [volume]) : undefined;
    if (!peer || !(error instanceof SwarmError)) throw error;
    const caution = `Stopping its task with a drain deadline risks the quorum: a deadline does not wait for ${describeMemberWait(peer)}`;
    throw new SwarmError(error.code, `${error.message}. ${caution}`, { cause: error });
  }
}
