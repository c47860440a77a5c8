/** What keeps the move of a volume from succeeding, for advice. Pure. */
import { describeMemberWait, isMemberBroken } from '../../../model/disruption/member-wait.js';
import type { Volume } from '../../../proto/types.js';
import { decideStop } from '../disruption/budget.js';
import type { Moment } from '../tasks/plan.js';
import { tasksOn } from '../volumes/find.js';
import { findMoveRefusal } from './move-decision.js';

/** Returns why a move of these volumes would wait until a user acts: a peer in their clustered store is broken. */
export function findMoveObstacle(moment: Moment, volumes: readonly Volume[]): string | undefined {
  const { awaited } = decideStop(
    moment,
    volumes.flatMap((volume) => tasksOn(moment.view, volume)),
  );
  if (!awaited || !isMemberBroken(awaited)) return undefined;
  return `a move of the volume ${volumes[0]?.name} would wait for ${describeMemberWait(awaited)}`;
}

/** Returns why `swarm volume move` cannot succeed now. */
export const explainUnmovable = (moment: Moment, volume: Volume): string | undefined =>
  findMoveRefusal(moment.view, volume) ?? findMoveObstacle(moment, [volume]);
