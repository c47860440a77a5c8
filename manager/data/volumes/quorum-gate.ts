/**
 * A volume move or a backup briefly stops the tasks that use the volume. If such a task is a member of a quorum group,
 * this gate delays the stop while another member is unavailable. A `VolumeOperationRun` is the running move or backup,
 * and a `HoldGate` is a condition that must be met before it stops ("holds") the tasks.
 */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import {
  describeMemberWait,
  explainMemberWait,
  FORCE_MOVE_ADVICE,
  withOptOutAdvice,
} from '../../../model/disruption/member-wait.js';
import { moveIgnoresQuorum } from '../../../model/volume/activity.js';
import { decideStop, buildLockWrites, type StopDecision } from '../../rules/disruption/budget.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { StoreChange } from '../../store/types.js';
import type { HoldGate, VolumeOperationRun } from './run.js';

/**
 * The gate polls, because a member counts as available only after it has run for some time, and no change in the
 * cluster store signals that moment.
 */
const POLL_INTERVAL: Millis = 1_000;

export class QuorumGate implements HoldGate {
  readonly #operationRun: VolumeOperationRun;

  constructor(operationRun: VolumeOperationRun) {
    this.#operationRun = operationRun;
  }

  /**
   * Waits until the tasks may stop, and returns whether it had to wait. Throws after a timeout, since the operation
   * blocks other operations on its volumes.
   */
  async wait(): Promise<boolean> {
    const operationRun = this.#operationRun;
    const deadline = operationRun.clock.monotonic() + limits.member_wait_ms;
    const isMove = operationRun.operation.kind === 'move';
    let reportedStep = '';
    for (let { awaited } = this.#decide(); awaited; { awaited } = this.#decide()) {
      const advice = withOptOutAdvice(FORCE_MOVE_ADVICE, awaited.service.spec);
      if (operationRun.clock.monotonic() >= deadline) {
        const why = `it has waited ${formatWait(limits.member_wait_ms)} for ${describeMemberWait(awaited)}`;
        const { name } = operationRun.volume;
        throw isMove
          ? swarmError('MOVE_REFUSED', { name, why: `${why}. ${advice}` })
          : swarmError('BACKUP_IMPOSSIBLE', { name, why: `${why}. The stop for the backup would risk the quorum` });
      }
      const step = `waiting for ${isMove ? explainMemberWait(awaited, advice) : describeMemberWait(awaited)}`;
      if (step !== reportedStep) operationRun.report({ step });
      reportedStep = step;
      await operationRun.waitUntil(() => false, POLL_INTERVAL);
    }
    return reportedStep !== '';
  }

  /**
   * Returns the writes to commit together with the stop of the tasks, which keep other members from stopping meanwhile.
   * Returns undefined if the tasks must not stop now.
   */
  admit(): StoreChange[] | undefined {
    const decision = this.#decide();
    return decision.awaited ? undefined : buildLockWrites(decision);
  }

  /**
   * Decides whether the tasks on the volumes' true copies may stop. `awaited` is the unavailable member that they must
   * wait for, if any.
   */
  #decide(): StopDecision {
    const { view, clock, volume, volumes, operation } = this.#operationRun;
    const isForced = moveIgnoresQuorum(view.volumes.get(volume.id) ?? volume);
    const decision = decideStop(
      { view, now: clock.now() },
      isForced ? [] : volumes.flatMap((each) => listTasksOnTrueCopy(view, each)),
    );
    // A user who requests a backup is shown its downtime, and may need to back up the last member of a broken store.
    // But that forecast counts on the members that have just started.
    const isRequestedBackup = operation.kind === 'backup' && !operation.automatic;
    return isRequestedBackup && decision.awaited?.availableAt === undefined
      ? { ...decision, awaited: undefined }
      : decision;
  }
}
