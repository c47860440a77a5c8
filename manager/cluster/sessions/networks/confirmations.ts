/**
 * Confirms to the leader that no node sends traffic to a task any more, so that the task can be stopped. Runs on each
 * manager, for the nodes whose agents are connected to it (its sessions).
 *
 * The leader asks whether the network changes up to a raft index are in force (an `InForceQuestion`). This class waits
 * until those nodes have applied the changes, and until their HTTP proxies have no open request to the tasks in
 * `task_ids`. Then it answers. The question's `drain` is the time limit for the open requests.
 */
import type { Cancel, Clock } from '../../../../lib/clock.js';
import type { Log } from '../../../../lib/log.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import { isTaskDraining } from '../../../rules/placement/draining.js';
import type { StoreView } from '../../../store/types.js';
import type { AppliedIndexNotifier } from '../index-waiters.js';
import type { SessionOutbox } from '../session.js';
import { computeWithdrawalTimeout } from './withdrawals.js';

export interface NetworkConfirmerOptions {
  view: StoreView;
  clock: Clock;
  log: Log;
  /** Calls back when this manager has applied a given raft index. */
  applied: AppliedIndexNotifier;
  /** Returns the sessions whose nodes may send connections into these networks. */
  listSessions: (networkIds: readonly string[]) => Iterable<SessionOutbox>;
  sendAnswer: (questionId: number) => void;
}

export class NetworkConfirmer {
  readonly #options: NetworkConfirmerOptions;
  /** One function for each open question, which cancels it. */
  readonly #openQuestions = new Set<Cancel>();

  constructor(options: NetworkConfirmerOptions) {
    this.#options = options;
  }

  /** Sends no answer after the question's timeout, since the leader then stops the task without waiting for one. */
  handleQuestion({ id, index, network_ids, task_ids, drain }: InForceQuestion): void {
    const { view, clock, log, applied, listSessions, sendAnswer } = this.#options;
    const pendingSessions = new Set<SessionOutbox>();
    const cancels: Cancel[] = [];
    const cleanUp = (): void => {
      this.#openQuestions.delete(cleanUp);
      for (const cancel of cancels) cancel();
    };
    const answerIfDone = (): void => {
      if (pendingSessions.size > 0) return;
      cleanUp();
      sendAnswer(id);
    };
    const onTimeout = (): void => {
      const nodes = [...pendingSessions].map(({ nodeId }) => nodeId);
      if (!task_ids.some((taskId) => isTaskDraining(taskId, view)))
        log.warn({ networks: network_ids, nodes }, 'some nodes have not confirmed a change of their networks');
      cleanUp();
    };
    const waitForNodes = (): void => {
      for (const session of listSessions(network_ids))
        if (!session.networkAcks.isSettled(task_ids)) pendingSessions.add(session);
      for (const session of pendingSessions)
        cancels.push(
          session.networkAcks.onSettled(task_ids, () => void (pendingSessions.delete(session) && answerIfDone())),
        );
      answerIfDone();
    };
    this.#openQuestions.add(cleanUp);
    cancels.push(clock.after(computeWithdrawalTimeout({ task_ids, drain }, view), onTimeout));
    cancels.push(applied.onApplied(index, waitForNodes));
  }
  /** Cancels all open questions. A new leader asks with new ids. */
  clear(): void {
    for (const cleanUp of this.#openQuestions) cleanUp();
  }
}
