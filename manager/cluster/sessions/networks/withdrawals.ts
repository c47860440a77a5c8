/**
 * Connection draining ("withdrawal"): delays a task's stop order until no node sends it new connections. Every node
 * first removes the task's endpoint. This manager sends the leader a "question", which the leader answers once the
 * nodes of all managers have done so. SIGTERM follows a moment later, so that connections which are still opening
 * succeed. A routed task also waits until the proxies have no open request to it.
 *
 * The state is only in this manager's memory: another manager starts over, and an agent that has received a stop order
 * does not undo it.
 *
 * A node whose host or engine stops waits in the same way, for all its tasks at once. So an `id` is a task's or a
 * node's.
 */
import type { Cancel, Clock, Millis, Nanos } from '../../../../lib/clock.js';
import { groupBy } from '../../../../lib/group-by.js';
import { limits } from '../../../../lib/limits.js';
import type { Log } from '../../../../lib/log.js';
import { drainIn } from '../../../../model/route/drain.js';
import type { InForceQuestion } from '../../../../proto/gen/swarm/v1/InForceQuestion.js';
import type { StoreView } from '../../../store/types.js';
import { computeMinPeriod, SEARCH_PERIODS } from '../timing.js';

/**
 * The cap on a routed task's extra wait after the answer. The task still needs some, since it may have clients that do
 * not come through the proxy.
 */
const ROUTED_SLOWNESS: Millis = 2_000;

export interface WithdrawalsOptions {
  clock: Clock;
  log: Log;
  /** Sends the question to the leader, if there is one. */
  ask: (question: InForceQuestion) => void;
}

export interface Withdrawal {
  id: string;
  /** The networks whose nodes must confirm. */
  networkIds: string[];
  /** The tasks whose open requests must end. */
  routedIds: string[];
  /** How long the open requests may take. */
  drain: Nanos;
  /** The shortest time to wait. `timeout` is the longest. */
  linger: Millis;
  patience: Millis;
  /** Called when the stop may begin. */
  onOut: () => void;
}

interface Waiting extends Withdrawal {
  since: Millis;
  question: number;
  cancel: Cancel;
}

/**
 * Returns how long the answer to a question is waited for. A node that has lost its manager still serves clients, and in
 * a large cluster it takes longer to notice that. The waits for a task's end do not grow with the cluster, so this is
 * capped, and runs at the same time as the drain.
 */
export const patienceFor = (question: Pick<InForceQuestion, 'task_ids' | 'drain'>, view: StoreView): Millis =>
  Math.max(
    limits.endpoint_withdrawal_ms + (question.task_ids.length > 0 ? drainIn(question) : 0),
    Math.min(SEARCH_PERIODS * computeMinPeriod(view), limits.endpoint_withdrawal_ms_max),
  );

export class Withdrawals {
  readonly #options: WithdrawalsOptions;
  readonly #waiting = new Map<string, Waiting>();
  readonly #questions = new Map<number, { question: InForceQuestion; waiting: Set<Waiting> }>();
  #asked = 0;

  constructor(options: WithdrawalsOptions) {
    this.#options = options;
  }

  /** Starts to wait until all nodes have applied the changes up to store index `index`, or until the timeout. */
  begin(withdrawals: readonly Withdrawal[], index: number): void {
    for (const alike of groupBy(withdrawals, (one) => [...one.networkIds, ...one.routedIds].join()).values()) {
      const { networkIds = [], routedIds = [], drain = 0 } = alike[0] ?? {};
      const question = { id: ++this.#asked, index, network_ids: networkIds, task_ids: routedIds, drain };
      this.#questions.set(question.id, {
        question,
        waiting: new Set(alike.map((one) => this.#wait(one, question.id))),
      });
      this.#options.ask(question);
    }
  }
  /** Repeats the open questions for a new leader. */
  askAgain(): void {
    for (const { question } of this.#questions.values()) this.#options.ask(question);
  }
  /**
   * Waits a little longer before the stop: nodes that confirm slowly are equally slow to finish opening a connection.
   * For a routed task that wait is capped, since its confirmation also includes the time for open requests.
   */
  answered(questionId: number): void {
    const { clock } = this.#options;
    for (const waiting of this.#questions.get(questionId)?.waiting ?? []) {
      const took = clock.monotonic() - waiting.since;
      const slownessMax = waiting.routedIds.length > 0 ? ROUTED_SLOWNESS : limits.endpoint_withdrawal_ms_max - took;
      const slowness = Math.min(took, slownessMax);
      const settle = Math.max(limits.endpoint_settle_ms, slowness, waiting.linger - took);
      waiting.cancel();
      waiting.cancel = clock.after(settle, () => this.end(waiting.id));
    }
    this.#questions.delete(questionId);
  }
  /** Ends the wait, and lets the stop begin. */
  end(id: string): void {
    const waiting = this.#waiting.get(id);
    this.drop(id);
    waiting?.onOut();
  }
  /** Ends the wait without a stop order. */
  drop(id: string): void {
    const waiting = this.#waiting.get(id);
    if (!waiting) return;
    waiting.cancel();
    this.#waiting.delete(id);
    const others = this.#questions.get(waiting.question)?.waiting;
    if (others?.delete(waiting) && others.size === 0) this.#questions.delete(waiting.question);
  }

  #wait(withdrawal: Withdrawal, question: number): Waiting {
    const { clock, log } = this.#options;
    const { id, linger, patience } = withdrawal;
    this.drop(id);
    const cancel = clock.after(Math.max(patience, linger), () => {
      log.warn({ id }, 'a task or node stops although some nodes may still send connections to it');
      this.end(id);
    });
    const waiting = { ...withdrawal, since: clock.monotonic(), question, cancel };
    this.#waiting.set(id, waiting);
    return waiting;
  }
}
