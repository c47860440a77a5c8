/**
 * Observes the services that a deploy has changed so far, to determine its result. A deploy is stored as a revision of
 * its stack, with one step for each service. The observer keeps two timers in memory: since when the services have been
 * steady (their tasks no longer change), and when they last made progress. A new leader restarts both timers, which
 * only delays the result.
 */
import { millisToNanos, parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration } from '../../../lib/units.js';
import { failOnTimeout, ConvergenceChecker, formatTimeoutMessage } from '../../../model/convergence/checker.js';
import { describeFailureCause } from '../../../model/convergence/failure-cause.js';
import type { ConvergenceVerdict } from '../../../model/convergence/observed.js';
import { listChangedServices, canFinishEarly, hasProgressDeadline } from '../../../model/revision/stack-history.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import { isUpdateOnlyMonitoring } from '../../../model/service/update-state.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { DeployEnd } from './revision.js';
import { shouldRollBackOnFailure, wasRolledBack } from './rollback.js';
import { buildObservedState, findStackService } from './stack.js';
import { getStepSpec } from './steps.js';

export interface DeployObservation {
  /** The result, once the deploy has ended. */
  end?: DeployEnd;
  /** With a success: the running tasks that the deploy has started, on which that result depends. */
  startedTasks?: readonly Task[];
  /** Whether the deploy only waits for a user to promote canaries. */
  isOnHold?: boolean;
  /** The names of the services whose update has not finished. */
  unsettled?: ReadonlySet<string>;
  /** Observe again after this delay, even if no event occurs. */
  againMs?: Millis;
}

/** A service with the verdict on its convergence. */
interface ServiceVerdict {
  service: Service;
  verdict: ConvergenceVerdict;
}

export class DeployObserver {
  readonly #clock: Clock;
  readonly #revision: Pick<StackRevision, 'id' | 'steps_done'>;
  #checker: ConvergenceChecker | undefined;
  /**
   * The monotonic time at which the services will have been steady for long enough. Undefined while they are not
   * steady.
   */
  #convergedAt: Millis | undefined;
  /** The ids of the tasks to which `#convergedAt` applies. */
  #steadyTaskIds: ReadonlySet<string> = new Set();
  readonly #removedFailures: Task[] = [];
  /**
   * The highest number of running tasks so far, and when the deploy last made progress. `wasPausing`: at that time, the
   * services were in a wait that their own settings require.
   */
  #progress: { tasks: number; at: Millis; wasPausing?: boolean };

  constructor(clock: Clock, revision: StackRevision) {
    this.#clock = clock;
    this.#revision = revision;
    this.#progress = { tasks: 0, at: clock.monotonic() };
  }

  /** False once the revision has taken further steps: they change more services, which needs a new observer. */
  isObserving({ id, steps_done }: StackRevision): boolean {
    return id === this.#revision.id && steps_done === this.#revision.steps_done;
  }

  /**
   * Call it when a task is deleted. With a short task history, a failed task may be deleted between two calls of
   * `observe`. This lets the next call still count it.
   */
  noteRemoved(task: Task): void {
    if (task.status.state === 'failed') this.#removedFailures.push(task);
  }

  /**
   * Call it after each change of the services or their tasks. A revision is in the state 'converging' once all of its
   * steps are applied. The result 'superseded' means that a user's change has overtaken the deploy.
   */
  observe(view: StoreView, revision: StackRevision): DeployObservation {
    const message = findUserInterference(view, revision);
    if (message !== undefined) return { end: { state: 'superseded', message } };
    const services = listChangedServices(revision).flatMap(
      (name) => findStackService(view, revision.stack, name) ?? [],
    );
    const serviceIds = services.map(({ id }) => id);
    const isRollback = revision.cause === 'rolled_back';
    this.#checker ??= new ConvergenceChecker(this.#clock, {
      serviceIds,
      rollback: isRollback,
      deployed: revision.services,
      endsEarly: canFinishEarly(revision),
    });
    /**
     * The checker's input. Once all services are steady, the checker's result says how long they must stay so
     * (`steadyForMs`). Until then, that is undefined.
     */
    const observedState = buildObservedState(view, serviceIds, revision.created_at, this.#removedFailures.splice(0));
    const { verdicts, holdMs: steadyForMs, againMs = 0 } = this.#checker.evaluate(observedState);
    const now = this.#clock.monotonic();
    // A slow leader may miss the moment between a task's failure and the start of its replacement.
    const startedTasks = listStartedTasks(view, services, revision);
    if (startedTasks.some(({ id }) => !this.#steadyTaskIds.has(id))) this.#convergedAt = undefined;
    this.#steadyTaskIds = new Set(startedTasks.map(({ id }) => id));
    this.#convergedAt =
      steadyForMs === undefined ? undefined : Math.min(this.#convergedAt ?? Infinity, now + steadyForMs);
    const pairWithServices = (serviceVerdicts: readonly ConvergenceVerdict[]): ServiceVerdict[] =>
      services.flatMap((service, index) =>
        serviceVerdicts[index] ? [{ service, verdict: serviceVerdicts[index] }] : [],
      );
    const serviceVerdictPairs = pairWithServices(verdicts);
    const isSteady = revision.state === 'converging' && (this.#convergedAt ?? Infinity) <= now;
    // With an automatic rollback, report a failure at once: any delay sends more users to a version that will be rolled
    // back.
    const failure =
      isSteady || shouldRollBackOnFailure(view, revision) ? findFailure(serviceVerdictPairs, revision) : undefined;
    if (failure) return { end: failure };
    const unfinished = serviceVerdictPairs.filter(
      ({ verdict }) => verdict.phase === 'waiting' || isAwaitingPromotion(verdict),
    );
    if (isSteady && unfinished.length === 0) return { end: buildSuccessResult(services), startedTasks };
    const unsettled = new Set(unfinished.map(({ service }) => service.spec.name));
    const isOnHold = unfinished.length > 0 && unfinished.every(({ verdict }) => isAwaitingPromotion(verdict));
    this.#noteProgress(verdicts, steadyForMs !== undefined);
    const limit = isOnHold ? undefined : this.#findTimeLimit(revision);
    const timeoutFailure =
      limit && limit.leftMs <= 0 && findFailure(pairWithServices(failOnTimeout(verdicts, limit.why)), revision);
    if (timeoutFailure) return { end: timeoutFailure };
    const delays = [limit?.leftMs ?? 0, againMs, (this.#convergedAt ?? now) - now].filter((ms) => ms > 0);
    return { isOnHold, unsettled, ...(delays.length > 0 && { againMs: Math.min(...delays) }) };
  }

  /**
   * Progress means more running tasks than ever before, a wait that the services' own settings require, or the first
   * start of an upgrade, which has its own limit.
   */
  #noteProgress(verdicts: readonly ConvergenceVerdict[], isSteadyNow: boolean): void {
    const tasks = verdicts.reduce((sum, { running }) => sum + running, 0);
    const isPausing = isSteadyNow || verdicts.some(({ pause, firstStart }) => pause !== undefined || firstStart);
    const { tasks: maxTasks, wasPausing } = this.#progress;
    if (tasks > maxTasks || isPausing || wasPausing) {
      this.#progress = { tasks: Math.max(tasks, maxTasks), at: this.#clock.monotonic(), wasPausing: isPausing };
    }
  }

  #findTimeLimit(revision: StackRevision): { leftMs: Millis; why: string } | undefined {
    const { timeout, deadline } = revision;
    if (deadline !== '') return { leftMs: parseTime(deadline) - this.#clock.now(), why: formatTimeoutMessage(timeout) };
    if (!hasProgressDeadline(revision)) return undefined;
    const leftMs = this.#progress.at + limits.deploy_progress_ms - this.#clock.monotonic();
    return { leftMs, why: `it has made no progress for ${formatDuration(millisToNanos(limits.deploy_progress_ms))}` };
  }
}

/** Returns the tasks that have started since the deploy began, and must keep running. */
function listStartedTasks(view: StoreView, services: readonly Service[], { created_at }: StackRevision): Task[] {
  return services
    .flatMap(({ id, spec }) => (isJob(spec) ? [] : [...view.tasks.byService(id)]))
    .filter((task) => isDesiredToRun(task) && task.status.state === 'running' && task.running_since >= created_at);
}

/**
 * If all services are stopped, the result is `untried`: a version that has never run must not become the target for
 * rollbacks. `watched_services` are those whose tasks are all replaced, but still within the update's monitor period.
 */
function buildSuccessResult(services: readonly Service[]): DeployEnd {
  const stoppedNames = services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name);
  const watched_services = services.filter(isUpdateOnlyMonitoring).map(({ spec }) => spec.name);
  if (stoppedNames.length === 0) return { state: 'succeeded', message: '', watched_services };
  const state = stoppedNames.length === services.length ? 'untried' : 'succeeded';
  return { state, message: `not tried, since stopped: ${stoppedNames.join(', ')}`, watched_services };
}

const isAwaitingPromotion = ({ phase }: ConvergenceVerdict): boolean => phase === 'awaits_promotion';

/**
 * Describes how a user has changed or removed a service of the revision meanwhile, if so. The user's change takes
 * precedence over the deploy.
 */
export function findUserInterference(view: StoreView, revision: StackRevision): string | undefined {
  for (const [index, step] of revision.steps.entries()) {
    const isDone = index < revision.steps_done;
    if (step.removes || (!isDone && step.service_id === '')) continue;
    const service = findStackService(view, revision.stack, step.service);
    if (!service) return `service ${step.service} was removed`;
    if (!isDone || isSameTaskTemplate(service.spec.task_template, getStepSpec(revision, step).task_template)) continue;
    const isAutomatic = view.serviceRevisions.byService(service.id).at(-1)?.cause === 'auto_updated';
    if (!isAutomatic && !wasRolledBack(service, revision)) return `service ${step.service} was changed in another way`;
  }
  return undefined;
}

/** Reports the first failed service. Services are ordered after their dependencies, so the first is the root cause. */
function findFailure(serviceVerdictPairs: readonly ServiceVerdict[], revision: StackRevision): DeployEnd | undefined {
  const culprit = serviceVerdictPairs.find(
    ({ service, verdict }) => verdict.phase === 'failed' || wasRolledBack(service, revision),
  );
  return (
    culprit && { state: 'failed', message: `service ${culprit.service.spec.name}: ${describeCause(culprit, revision)}` }
  );
}

/** Omits the verdict's advice, which would soon be outdated. */
function describeCause({ service, verdict }: ServiceVerdict, revision: StackRevision): string {
  const status = service.update_status?.message ?? '';
  if (wasRolledBack(service, revision)) return `it was rolled back (${status})`;
  return describeFailureCause(service, verdict);
}
