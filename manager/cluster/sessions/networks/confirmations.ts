/**
 * Before a task is stopped, the leader asks each manager whether the nodes of its sessions have applied the network
 * changes up to a store index. This class waits for those nodes, and then answers.
 */
import type { Cancel, Clock } from '../../../../lib/clock.js';
import type { Log } from '../../../../lib/log.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { StoreView } from '../../../store/types.js';
import type { IndexWaiters } from '../index-waiters.js';
import type { Session } from '../session.js';
import { patienceFor } from './withdrawals.js';

export interface ConfirmationsOptions {
  view: StoreView;
  clock: Clock;
  log: Log;
  applied: IndexWaiters;
  /** Returns the sessions whose nodes may send connections into these networks. */
  sessionsIn: (networkIds: readonly string[]) => Iterable<Session>;
  answer: (questionId: number) => void;
}

export class Confirmations {
  readonly #options: ConfirmationsOptions;
  /** One function for each open question, which cancels it. */
  readonly #open = new Set<Cancel>();

  constructor(options: ConfirmationsOptions) {
    this.#options = options;
  }

  /** Sends no answer after the question's timeout, since the stop that depends on it begins then anyway. */
  asked({ id, index, network_ids, task_ids, drain }: InForceQuestion): void {
    const { view, clock, log, applied, sessionsIn, answer } = this.#options;
    const behind = new Set<Session>();
    const cancels: Cancel[] = [];
    const end = (): void => {
      this.#open.delete(end);
      for (const cancel of cancels) cancel();
    };
    const answerIfDone = (): void => {
      if (behind.size > 0) return;
      end();
      answer(id);
    };
    const giveUp = (): void => {
      const nodes = [...behind].map(({ nodeId }) => nodeId);
      log.warn({ networks: network_ids, nodes }, 'some nodes have not confirmed a change of their networks');
      end();
    };
    const waitForNodes = (): void => {
      for (const session of sessionsIn(network_ids)) if (!session.progress.isDoneWith(task_ids)) behind.add(session);
      for (const session of behind)
        cancels.push(session.progress.whenDoneWith(task_ids, () => void (behind.delete(session) && answerIfDone())));
      answerIfDone();
    };
    this.#open.add(end);
    cancels.push(clock.after(patienceFor({ task_ids, drain }, view), giveUp));
    cancels.push(applied.when(index, waitForNodes));
  }
  /** Cancels all open questions. A new leader asks with new ids. */
  clear(): void {
    for (const end of this.#open) end();
  }
}
