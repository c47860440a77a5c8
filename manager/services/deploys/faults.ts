/**
 * Decides whether a release (a deploy of a stack, stored as a revision) is faulty although all its tasks have started:
 * either its tasks crash (crashes.ts), or its HTTP routes return more errors than before the deploy.
 *
 * The nodes report the routes' request and error counts in periodic samples. The counts from before the
 * deploy are the baseline. A revision's `settled_at` is the time at which all its tasks were running. Pure, apart from
 * reading those samples.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { isServiceStranded } from '../../../model/health/external-cause.js';
import { isDuringStop, listRelatedStops } from '../../../model/health/planned-stops.js';
import { NO_SAMPLES, type HealthContext, type PlannedStop } from '../../../model/health/problem.js';
import { assessServiceHealth } from '../../../model/health/slots.js';
import { computeAlertTimes } from '../../../model/health/times.js';
import {
  computeBaseline,
  evaluateReleaseResponses,
  areResponsesHealthy,
  shouldWaitForMoreResponses,
  type ReleaseResponseVerdict,
} from '../../../model/revision/response-analysis.js';
import { findLastGoodStackRevision } from '../../../model/revision/stack-history.js';
import { isJob } from '../../../model/service/mode.js';
import { FAILURE_FREE_MS, TRIAL_PERIOD_MS } from '../../../model/service/monitor.js';
import { shouldHaveNoTasks, wasTakenDown } from '../../../model/service/stopped.js';
import {
  combineVersions,
  NO_REQUESTS,
  type RouteResponseStats,
  type RequestTally,
} from '../../../model/usage/requests.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { isServiceStable } from './found-revision.js';
import type { LatestRequestCounts } from './proxies.js';
import { findStackService, listStackServices } from './stack.js';

export interface ReleaseEvidence extends StoreMoment, ExternalCauses {
  requestStats: RouteResponseStats;
  /**
   * The newest counts, which are in no sample yet. The leader queries the proxies for them, for the services of
   * `listServicesToQuery`.
   */
  latest?: LatestRequestCounts | undefined;
  /** Failed tasks of the stack that this leader has seen deleted. */
  removedFailures?: readonly Task[] | undefined;
}

/** When errors of a stack last had a cause other than its release. */
export interface ExternalCauses {
  /** When `hasExternalCause` was last true for the stack. Earlier errors do not count against a release. */
  externalCauseAt?: Millis | undefined;
  /** When `isMissingService` was last true for the stack. Earlier errors and crashes do not count against a release. */
  serviceMissingAt?: Millis | undefined;
}

export type ReleaseFault = NonNullable<StackRevision['fault']>;

/**
 * For how many sampling periods errors must last to be a fault. After the deploy has ended, more periods are required,
 * since no command waits for the result, and errors are more likely to have other causes.
 */
const ERROR_PERIODS_MIN = { inDeploy: 2, later: 6 };

/**
 * Returns the revision with the counts from before its deploy (`answers_before`), which must be stored since they soon
 * leave the leader's memory. Returns undefined if they are not known yet.
 */
export function withErrorBaseline(evidence: ReleaseEvidence, revision: StackRevision): StackRevision | undefined {
  const { requestStats } = evidence;
  const routed = listRoutedServices(evidence, revision);
  if (routed.length === 0 || revision.answers_before.length > 0) return revision;
  const createdAt = parseTime(revision.created_at);
  if (requestStats.getCompleteUntil() < createdAt) return undefined;
  // The baseline includes the time of the previous release only if that release was good: its errors must not excuse
  // those of the new release. Revisions with the cause `found` are skipped, since they are no deploys, but record
  // changes made outside of one.
  const previous = evidence.view.stackRevisions
    .byStack(revision.stack)
    .findLast(({ cause, number }) => number < revision.number && cause !== 'found');
  const from = previous?.state === 'succeeded' && !previous.fault ? getLiveSince(previous) : -Infinity;
  const answers_before = routed.flatMap(({ id, spec }) => {
    const { requests, errors } = computeBaseline(requestStats.listPeriods(id), from, createdAt);
    return requests > 0 ? [{ service: spec.name, requests: Math.ceil(requests), errors: Math.ceil(errors) }] : [];
  });
  return answers_before.length > 0 ? { ...revision, answers_before } : revision;
}

/** `undecided`: later samples may still show a fault. */
export type FirstResponsesVerdict = { kind: 'healthy' | 'undecided' } | { kind: 'faulty'; fault: ReleaseFault };

/** Judges the responses at the end of a deploy. */
export function judgeFirstResponses(evidence: ReleaseEvidence, revision: StackRevision): FirstResponsesVerdict {
  const { requestStats } = evidence;
  const routed = listRoutedServices(evidence, revision);
  const hasTraffic = ({ id }: Service): boolean =>
    requestStats.listPeriods(id).some(({ stable, canary }) => stable.requests + canary.requests > 0);
  // The first requests may not be in a sample yet. Waiting for them is worthwhile only if their errors would cause a
  // rollback.
  const mayRollBack = (service: Service): boolean =>
    revision.rollback_on_failure && findBaseline(evidence, revision, service) !== undefined;
  if (!routed.some(hasTraffic) && !routed.some(mayRollBack)) return { kind: 'healthy' };

  const areSamplesBehind = requestStats.getCompleteUntil() < parseTime(revision.settled_at);
  if (areSamplesBehind) return { kind: isHealthyByLatestCounts(evidence, revision) ? 'healthy' : 'undecided' };

  const verdicts = judgeResponses(evidence, revision, ERROR_PERIODS_MIN.inDeploy);
  const fault = findWorstFault(evidence, verdicts);
  if (fault) return { kind: 'faulty', fault };
  const needsMoreResponses = verdicts.some(({ kind }) => kind === 'doubtful');
  return { kind: needsMoreResponses ? 'undecided' : 'healthy' };
}

/**
 * Returns the ids of the services with routes, or undefined if a task has not run for long enough to show in the
 * counts.
 */
export function listServicesToQuery(moment: StoreMoment, revision: StackRevision): string[] | undefined {
  const { view, now } = moment;
  const isYoung = ({ status, running_since: since }: Task): boolean =>
    status.state === 'running' && since !== '' && now < parseTime(since) + TRIAL_PERIOD_MS;
  const tasks = listStackServices(view, revision.stack).flatMap((service) =>
    isJob(service.spec) ? [] : [...view.tasks.byService(service.id)],
  );
  return tasks.some(isYoung) ? undefined : listRoutedServices(moment, revision).map(({ id }) => id);
}

/**
 * Whether the proxies' latest counts show no sign of errors. These counts can only end the wait for samples early; they
 * never prove a fault. The samples must already cover the time before the deploy, since that is the baseline for later
 * checks.
 */
function isHealthyByLatestCounts(evidence: ReleaseEvidence, revision: StackRevision): boolean {
  const { requestStats, latest } = evidence;
  if (requestStats.getCompleteUntil() < parseTime(revision.created_at)) return false;
  return listRoutedServices(evidence, revision).every((service) => {
    const tally = latest?.get(service.id);
    return tally !== undefined && !shouldWaitForMoreResponses(tally, findBaseline(evidence, revision, service));
  });
}

/** Judges the responses of a release after its deploy has ended. */
export const findResponseFault = (evidence: ReleaseEvidence, revision: StackRevision): ReleaseFault | undefined =>
  findWorstFault(evidence, judgeResponses(evidence, revision, ERROR_PERIODS_MIN.later));

/** Whether a release with a fault has since been stable for a while, which shows that the cause was external. */
export function hasRecovered(evidence: ReleaseEvidence, revision: StackRevision, fault: ReleaseFault): boolean {
  const { view, now, requestStats } = evidence;
  const service = findStackService(view, revision.stack, fault.service);
  if (!service || now < parseTime(fault.at) + FAILURE_FREE_MS) return false;
  if (fault.kind === 'crashes') return !shouldHaveNoTasks(service) && isServiceStable(evidence, service);
  const periods = requestStats.listPeriods(service.id).filter(({ at }) => at > now - FAILURE_FREE_MS);
  return areResponsesHealthy(periods, findBaseline(evidence, revision, service));
}

/**
 * Returns the stack's active services with routes. Includes services that the deploy has not changed, since a change of
 * any service may break those with routes.
 */
function listRoutedServices({ view }: StoreMoment, { stack }: StackRevision): Service[] {
  return listStackServices(view, stack).filter(
    (service) => service.spec.routes.length > 0 && !shouldHaveNoTasks(service),
  );
}

const getLiveSince = ({ settled_at, ended_at }: StackRevision): Millis => parseTime(settled_at || ended_at);

type ServiceVerdict = ReleaseResponseVerdict & { service: string };

function judgeResponses(evidence: ReleaseEvidence, revision: StackRevision, periodsMin: number): ServiceVerdict[] {
  const { view, requestStats, externalCauseAt = -Infinity, serviceMissingAt = -Infinity } = evidence;
  if (hasExternalCause(view, revision)) return [];
  const since = Math.max(getLiveSince(revision), externalCauseAt, serviceMissingAt);
  return listRoutedServices(evidence, revision).map((service) => {
    const periods = requestStats.listPeriods(service.id);
    const hasErrors = periods.some((period) => combineVersions(period).errors > 0);
    const stops = hasErrors ? listStopsAfterRelease(evidence, revision, service) : [];
    const verdict = evaluateReleaseResponses(periods, {
      before: findBaseline(evidence, revision, service),
      since,
      minPeriods: periodsMin,
      isExcused: ({ at }) => stops.some((stop) => isDuringStop(at, stop)),
    });
    return { ...verdict, service: service.spec.name };
  });
}

/** Omits the stops by which the release itself has replaced tasks, since it is judged from their end on. */
export function listStopsAfterRelease(moment: StoreMoment, revision: StackRevision, service: Service): PlannedStop[] {
  return listRelatedStops(service, toHealthContext(moment)).filter(
    ({ action, until }) => !['update', 'rollback'].includes(action) || until > getLiveSince(revision),
  );
}

export const toHealthContext = ({ view, now }: Pick<StoreMoment, 'view' | 'now'>): HealthContext => ({
  view,
  now,
  times: computeAlertTimes(view.cluster()),
  samples: NO_SAMPLES,
});

/** Whether a node is down that was up when the deploy began. */
export const hasLostNode = (view: StoreView, { created_at }: StackRevision): boolean =>
  [...view.nodes.values()].some(({ status }) => status.state === 'down' && status.down_since > created_at);

/** Whether a lost node or a stopped service explains errors better than the release does. */
export const hasExternalCause = (view: StoreView, revision: StackRevision): boolean =>
  hasLostNode(view, revision) || listStackServices(view, revision.stack).some(({ stopped }) => stopped);

/** Whether the stack has lost a whole service since its deploy, for a reason that a rollback would not fix. */
export function isMissingService(
  moment: Pick<StoreMoment, 'view' | 'now'>,
  { stack, state, ended_at }: StackRevision,
): boolean {
  const input = toHealthContext(moment);
  const isMissing = (service: Service): boolean =>
    !isJob(service.spec) &&
    (shouldHaveNoTasks(service)
      ? wasTakenDown(service) && service.updated_at > ended_at
      : isServiceStranded(assessServiceHealth(service, input), input));
  return state === 'succeeded' && listStackServices(moment.view, stack).some(isMissing);
}

/** Returns the service's counts from before the revision, or undefined if it had no routes to compare with. */
function findBaseline(
  { view }: StoreMoment,
  revision: StackRevision,
  { spec: { name } }: Service,
): RequestTally | undefined {
  const recorded = revision.answers_before.find(({ service }) => service === name);
  if (recorded) return { ...NO_REQUESTS, requests: recorded.requests, errors: recorded.errors };
  const lastGoodRevision = findLastGoodStackRevision(
    view.stackRevisions.byStack(revision.stack).filter(({ number }) => number < revision.number),
  );
  return lastGoodRevision?.services.some((spec) => spec.name === name && spec.routes.length > 0)
    ? NO_REQUESTS
    : undefined;
}

/**
 * Returns the worst fault among the verdicts. Only the verdicts that are faults have `figures`, the counts as text.
 * 'answers_worse' means that the service returns more errors than its baseline.
 */
function findWorstFault({ now }: StoreMoment, verdicts: readonly ServiceVerdict[]): ReleaseFault | undefined {
  const faulty = verdicts.filter((verdict) => 'figures' in verdict);
  const worst = faulty.find(({ kind }) => kind === 'answers_worse') ?? faulty[0];
  if (!worst) return undefined;
  const { kind, service, figures } = worst;
  const what = kind === 'answers_worse' ? 'answers worse than before' : 'fails most requests';
  return { kind, service, text: `service ${service} ${what}: ${figures}`, at: formatRfc3339(now) };
}
