/**
 * The leader's loop that checks the cluster for problems every few seconds, and maintains the incidents. An incident is
 * an open alert: it groups the problems of one cause that have lasted longer than the cluster's alert delay.
 *
 * The loop sends nothing itself: it stores each message for the alert channels (the destinations of alerts) in the
 * cluster store. It also removes expired silences, and writes nothing while nothing changes.
 *
 * It runs on a timer, not after each change: most rules depend on the time, and a storm of changes must not add to its
 * work.
 */
import type { Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { runInSlices, type PausableWork } from '../../../lib/slices.js';
import { withTrials, type TrialRunner } from '../../../model/advice/trials.js';
import { hasLastingExternalCause } from '../../../model/health/diagnosis.js';
import { traceProblems, type TracedProblem } from '../../../model/health/causes.js';
import { groupProblemsByCause } from '../../../model/health/groups.js';
import { getLastChangeKey } from '../../../model/health/change-keys.js';
import { toSubjectKey, type HealthContext } from '../../../model/health/problem.js';
import { listSettledServices, runHealthRules } from '../../../model/health/rules.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import { isTransient, KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { findPendingRestore } from '../../data/backups/loss.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { planIncidentChanges } from './incidents.js';
import type { ProblemTracker } from './problem-tracker.js';

const WORK_QUEUE_KEY = 'cluster';
const CHECKS_PER_ALERT_DELAY = 6;
const CHECK_INTERVAL = { least: 500, most: 5_000 };

/**
 * Options: `problemTracker` records, in memory only, when each problem began. `samples` gives the nodes'
 * latest measurements.
 */
export class IncidentLoop extends KeyedLoop<
  LoopOptions & Pick<HealthContext, 'samples'> & { problemTracker: ProblemTracker; runTrial: TrialRunner }
> {
  readonly name = 'incidents';
  #leaderSince: Millis = 0;
  /** The services that need no check while the store stays at `index`, so that idle ones cost next to nothing. */
  #settled: { index: number; services: ReadonlySet<string> } | undefined;

  override start(): void {
    this.#leaderSince = this.options.clock.monotonic();
    super.start();
  }
  override async stop(): Promise<void> {
    await super.stop();
    this.options.problemTracker.reset();
  }
  protected enqueueAll(): void {
    this.enqueue(WORK_QUEUE_KEY);
  }
  protected readonly watches: StoreEventHandlers = { cluster: () => this.enqueue(WORK_QUEUE_KEY) };

  protected async reconcile(): Promise<void> {
    const { store, clock, random, samples, problemTracker } = this.options;
    const times = computeAlertTimes(store.view.cluster());
    const { leaderGrace: settleTime, delay: alertDelay } = times;
    const timeUntilSettled = this.#leaderSince + settleTime - clock.monotonic();
    // For `settleTime` after an election, nodes are still reconnecting. During that time a new leader opens no
    // incidents, and only checks whether open ones have ended.
    if (timeUntilSettled > 0 && store.view.incidents.size === 0)
      return this.enqueueAfter(WORK_QUEUE_KEY, timeUntilSettled);
    // The time before the end of `settleTime` does not count toward how long a problem has lasted, or has been gone.
    problemTracker.countFrom(this.#leaderSince + settleTime);
    this.enqueueAfter(
      WORK_QUEUE_KEY,
      Math.min(Math.max(alertDelay / CHECKS_PER_ALERT_DELAY, CHECK_INTERVAL.least), CHECK_INTERVAL.most),
    );
    const { findSince, wasExplained } = problemTracker;
    /**
     * The input of the health rules. `findSince` returns when a problem began, and `wasExplained` whether an
     * external cause was found for it earlier.
     */
    const healthContext: HealthContext = {
      ...{ view: store.view, now: clock.now(), times, samples, findSince, wasExplained },
      findPendingRestore: (volume) => findPendingRestore({ view: store.view, now: clock.now() }, volume),
    };
    try {
      const tracedProblems = await runInSlices(this.#findProblems(healthContext), clock);
      const hasNews = this.#decide(tracedProblems, { ...healthContext, view: store.view }).some(hasText);
      const { problems, context } = hasNews
        ? await runInSlices(this.#findAdvice(healthContext), clock)
        : { problems: tracedProblems, context: healthContext };
      await store.update((view) => this.#decide(problems, { ...context, view }, () => generateId(random)));
    } catch (error) {
      if (error instanceof SwarmError && isTransient(error)) throw error;
      // A rule that throws on a stored object would otherwise crash each leader in turn. No alert is worth that.
      this.options.log.error({ loop: this.name, err: error }, 'could not look for problems');
    }
  }

  /**
   * Runs the health rules, and traces each problem to its cause, such as a node that is down. Remembers the problems
   * that such an external cause explains, so that they are not later blamed on the service's last change.
   */
  *#findProblems(healthContext: HealthContext): PausableWork<TracedProblem[]> {
    const { index } = this.options.store.view;
    const skipped = this.#settled?.index === index ? this.#settled.services : undefined;
    const ruleResults = yield* runHealthRules(healthContext, skipped);
    this.#settled = { index, services: skipped ?? listSettledServices(ruleResults) };
    // A service whose new tasks are still starting does not count as recovered yet.
    const starting = [...ruleResults.services.values()]
      .filter(({ slots }) => slots.some(({ state }) => state === 'starting'))
      .map(({ service: { id } }) => toSubjectKey({ kind: 'service', id }, 'tasks'));
    const incidentKeys = [...healthContext.view.incidents.values()].flatMap(({ problems }) => problems);
    this.options.problemTracker.record(
      this.options.clock.monotonic(),
      ruleResults.problems,
      incidentKeys,
      new Set(starting),
    );
    const tracedProblems = yield* traceProblems(ruleResults, healthContext);
    // A key such as "stack/shop/7" identifies the last deploy or update of the stack or service that has the problem.
    this.options.problemTracker.recordExplained(
      tracedProblems.filter(hasLastingExternalCause).map(({ subject }) => getLastChangeKey(subject, healthContext)),
    );
    return tracedProblems;
  }

  /** Finds the problems again, with trials of the advised commands. Those take too long for each check. */
  #findAdvice(healthContext: HealthContext): PausableWork<AdvisedProblems> {
    return withTrials(this.options.runTrial, (tryCommands) => this.#draftAlerts({ ...healthContext, tryCommands }));
  }
  *#draftAlerts(context: HealthContext): PausableWork<AdvisedProblems> {
    const problems = yield* traceProblems(yield* runHealthRules(context), context);
    this.#decide(problems, { ...context, view: this.options.store.view }); // asks for the trials of its texts
    return { problems, context };
  }

  /** Without `newId`, the changes cannot be stored. */
  #decide(
    tracedProblems: readonly TracedProblem[],
    healthContext: HealthContext & { view: StoreView },
    newId = (): string => '',
  ): StoreChange[] {
    const { problemTracker } = this.options;
    return planIncidentChanges(groupProblemsByCause(tracedProblems, healthContext), {
      ...healthContext,
      problemTracker,
      newId,
    });
  }
}

interface AdvisedProblems {
  problems: TracedProblem[];
  context: HealthContext;
}

const hasText = ({ action, kind }: StoreChange): boolean => kind === 'incident' && action !== 'remove';
