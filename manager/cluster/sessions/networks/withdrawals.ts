/**
 * Connection draining ("withdrawal"): delays the order to stop a task until no node sends it new connections. The steps
 * are:
 * 1. All nodes are told to remove the task from their load balancing.
 * 2. This manager asks the leader whether that change is in force everywhere (a "question").
 * 3. The leader answers once all nodes have confirmed it. For a routed task (one behind the HTTP proxies), the proxies
 *    must also have no open request to it. The question has a timeout, and is asked again while the task is draining.
 * 4. SIGTERM follows a moment later, so that connections which are still opening succeed.
 *
 * The state is only in this manager's memory: another manager starts over, and an agent that has received a stop order
 * does not undo it. A node whose host or engine stops waits in the same way, for all its tasks at once. So an `id` is a
 * task's or a node's.
 */
import type { Cancel, Clock, Millis, Nanos } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import type { Log } from '../../../../lib/log.js';
import { decodeDrainTimeout } from '../../../../model/route/drain.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { StoreView } from '../../../store/types.js';
import { computeMinPeriod, MANAGER_LOSS_PERIODS } from '../timing.js';

/**
 * The cap on a routed task's extra wait after the leader's answer. The task still needs some extra wait, since it may
 * have clients that do not come through the proxy.
 */
const ROUTED_EXTRA_WAIT_MAX: Millis = 2_000;

export interface WithdrawalTrackerOptions {
  clock: Clock;
  log: Log;
  /** Sends the question to the leader, if there is one. */
  sendQuestion: (question: InForceQuestion) => void;
}

export interface EndpointWithdrawal {
  id: string;
  /** The networks whose nodes must confirm. */
  networkIds: string[];
  /** The tasks whose open requests must end, and the services that wait for the one that stops. */
  routedIds: string[];
  /** How long the open requests may take. */
  drain: Nanos;
  /** The shortest time to wait. `timeout` is the longest. */
  linger: Millis;
  timeout: Millis;
  /** Asked at the timeout. If true, the wait begins again. */
  mayWaitLonger?: () => boolean;
  /** Called when the stop may begin. */
  onWithdrawn: () => void;
}

interface PendingWithdrawal extends EndpointWithdrawal {
  since: Millis;
  questionId: number;
  cancel: Cancel;
}

/**
 * Returns how long to wait for the leader's answer. This is the longer of two times:
 * - A fixed timeout, plus the time that the open requests of routed tasks may take.
 * - The time that a node needs to notice that it has lost its manager, since that node keeps serving clients meanwhile.
 *   This time grows with the cluster's size. It is capped, because the timeouts for a task's termination do not grow.
 */
export const computeWithdrawalTimeout = (
  question: Pick<InForceQuestion, 'task_ids' | 'drain'>,
  view: StoreView,
): Millis =>
  Math.max(
    limits.endpoint_withdrawal_ms + (question.task_ids.length > 0 ? decodeDrainTimeout(question) : 0),
    Math.min(MANAGER_LOSS_PERIODS * computeMinPeriod(view), limits.endpoint_withdrawal_ms_max),
  );

export class WithdrawalTracker {
  readonly #options: WithdrawalTrackerOptions;
  readonly #pending = new Map<string, PendingWithdrawal>();
  readonly #questions = new Map<number, { question: InForceQuestion; waiting: Set<PendingWithdrawal> }>();
  #lastQuestionId = 0;

  constructor(options: WithdrawalTrackerOptions) {
    this.#options = options;
  }

  /** Starts to wait until all nodes have applied the changes up to store index `index`, or until the timeout. */
  begin(withdrawals: readonly EndpointWithdrawal[], index: number): void {
    for (const sameQuestion of Map.groupBy(withdrawals, (withdrawal) =>
      [...withdrawal.networkIds, ...withdrawal.routedIds].join(),
    ).values()) {
      const { networkIds = [], routedIds = [], drain = 0 } = sameQuestion[0] ?? {};
      const question = { id: ++this.#lastQuestionId, index, network_ids: networkIds, task_ids: routedIds, drain };
      this.#questions.set(question.id, {
        question,
        waiting: new Set(sameQuestion.map((withdrawal) => this.#startWaiting(withdrawal, question))),
      });
      this.#options.sendQuestion(question);
    }
  }
  /** Repeats the open questions for a new leader. */
  resendQuestions(): void {
    for (const { question } of this.#questions.values()) this.#options.sendQuestion(question);
  }
  /**
   * Schedules the stop after the leader's answer. The stop is delayed once more by as long as the answer took, since
   * nodes that confirm slowly are equally slow to finish opening a connection. For a routed task this extra wait has a
   * low cap, since the time of the answer also includes the wait for open requests.
   */
  handleAnswer(questionId: number): void {
    const { clock } = this.#options;
    for (const waiting of this.#questions.get(questionId)?.waiting ?? []) {
      const elapsed = clock.monotonic() - waiting.since;
      const extraWaitMax =
        waiting.routedIds.length > 0 ? ROUTED_EXTRA_WAIT_MAX : limits.endpoint_withdrawal_ms_max - elapsed;
      const extraWait = Math.min(elapsed, extraWaitMax);
      const settleTime = Math.max(limits.endpoint_settle_ms, extraWait, waiting.linger - elapsed);
      waiting.cancel();
      waiting.cancel = clock.after(settleTime, () => this.complete(waiting.id));
    }
    this.#questions.delete(questionId);
  }
  /** Ends the wait, and lets the stop begin. */
  complete(id: string): void {
    const waiting = this.#pending.get(id);
    this.cancel(id);
    waiting?.onWithdrawn();
  }
  /** Ends the wait without a stop order. */
  cancel(id: string): void {
    const waiting = this.#pending.get(id);
    if (!waiting) return;
    waiting.cancel();
    this.#pending.delete(id);
    const others = this.#questions.get(waiting.questionId)?.waiting;
    if (others?.delete(waiting) && others.size === 0) this.#questions.delete(waiting.questionId);
  }

  #startWaiting(withdrawal: EndpointWithdrawal, { id: questionId, index }: InForceQuestion): PendingWithdrawal {
    const { clock, log } = this.#options;
    const { id, linger, timeout } = withdrawal;
    this.cancel(id);
    const cancel = clock.after(Math.max(timeout, linger), () => {
      if (withdrawal.mayWaitLonger?.()) return this.begin([{ ...withdrawal, linger: 0 }], index);
      log.warn({ id }, 'a task or node stops although some nodes may still send connections to it');
      this.complete(id);
    });
    const waiting = { ...withdrawal, since: clock.monotonic(), questionId, cancel };
    this.#pending.set(id, waiting);
    return waiting;
  }
}
