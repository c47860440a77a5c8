/**
 * Keeps a move or a scheduled backup from stopping a member of a quorum group (a clustered store such as etcd) while
 * another member is unavailable.
 */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { describeMemberWait, explainMemberWait, FORCE_MOVE } from '../../../model/disruption/member-wait.js';
import { ignoresQuorum } from '../../../model/volume/activity.js';
import { decideStop, writeLocks, type StopDecision } from '../../rules/disruption/budget.js';
import { tasksOn } from '../../rules/volumes/find.js';
import type { StoreChange } from '../../store/types.js';
import type { HoldGate, Run } from './run.js';

/** The gate polls, since no commit signals that a member has been running for long enough. */
const LOOK_AGAIN: Millis = 1_000;

export class MemberGate implements HoldGate {
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * Waits until the tasks may stop, and returns whether it had to wait. Throws after a timeout, since the operation
   * blocks other operations on its volumes.
   */
  async wait(): Promise<boolean> {
    const run = this.#run;
    const end = run.clock.monotonic() + limits.member_wait_ms;
    const isMove = run.operation.kind === 'move';
    let told = '';
    for (let { awaited } = this.#decide(); awaited; { awaited } = this.#decide()) {
      if (run.clock.monotonic() >= end) {
        const why = `it has waited ${formatWait(limits.member_wait_ms)} for ${describeMemberWait(awaited)}`;
        const { name } = run.volume;
        throw isMove
          ? swarmError('MOVE_REFUSED', { name, why: `${why}. ${FORCE_MOVE}` })
          : swarmError('BACKUP_IMPOSSIBLE', { name, why: `${why}. The stop for the backup would risk the quorum` });
      }
      const step = `waiting for ${isMove ? explainMemberWait(awaited, FORCE_MOVE) : describeMemberWait(awaited)}`;
      if (step !== told) run.report({ step });
      told = step;
      await run.until(() => false, LOOK_AGAIN);
    }
    return told !== '';
  }

  admit(): StoreChange[] | undefined {
    const decision = this.#decide();
    return decision.awaited ? undefined : writeLocks(decision);
  }

  #decide(): StopDecision {
    const { view, clock, volume, volumes } = this.#run;
    const isForced = ignoresQuorum(view.volumes.get(volume.id) ?? volume);
    return decideStop({ view, now: clock.now() }, isForced ? [] : volumes.flatMap((each) => tasksOn(view, each)));
  }
}
