/**
 * The health rules for the HTTP error rate of services behind the reverse proxy. A `RequestPeriod` holds a service's
 * request counts between two samples, separately for ordinary tasks and canaries; `combineVersions` adds both up. In
 * the resulting tally, `timed` counts the requests that a task has answered, so that their latency is known. `up` is
 * the number of the service's tasks that are up.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import type { Service } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { getServedRoutes } from '../route/hosts.js';
import { listRoutePorts } from '../route/ports.js';
import { shouldHaveNoTasks } from '../service/stopped.js';
import {
  addTallies,
  combineVersions,
  computeErrorRate,
  NO_REQUESTS,
  sumByVersion,
  type RequestPeriod,
  type RequestTally,
} from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import { formatPercent } from './nodes.js';
import type { HealthContext, HealthFinding } from './problem.js';
import type { ServiceHealth } from './slots.js';
import { attributeErrorsToStops, hasHighErrorRate, SOME_FAIL_RATE, type StopErrors } from './stop-errors.js';

/** The error rate at which the problem is critical. */
export const MOST_FAIL_RATE = 0.5;
/** The rules examine the last minute, and go further back until they have enough requests. */
const WINDOW_MS = { least: 60_000, most: 300_000 };
const ENOUGH_REQUESTS = 20;
const MIN_ERRORS = 5;
/** Errors that end within this time after a rollback are considered fixed by the rollback. */
const ROLLBACK_EFFECT_MS: Millis = 120_000;

/** Returns a rule that reports a service whose share of 5xx responses is at least `minRate`. */
export const createErrorRateRule =
  (minRate: number) =>
  ({ service, up }: ServiceHealth, context: HealthContext): HealthFinding | undefined => {
    const { now } = context;
    // If the user has stopped all tasks, 503 is the expected response.
    if (getServedRoutes(service).length === 0 || shouldHaveNoTasks(service)) return undefined;
    const allPeriods = listPeriodsSinceFix(service, context);
    const byStops = attributeErrorsToStops(allPeriods, service, context);
    const omitErrors = (explained: readonly StopErrors[]): RequestPeriod[] =>
      allPeriods.filter((period) => !explained.some(({ periods }) => periods.includes(period)));
    const [periods, unexplained] = [omitErrors(byStops.filter(({ isExpected }) => isExpected)), omitErrors(byStops)];
    const isFailing = (tally: RequestTally, rate: number): boolean =>
      tally.errors >= MIN_ERRORS && computeErrorRate(tally) >= rate;
    const { tally, from } = sumRecentRequests(periods, now);
    if (!isFailing(tally, minRate)) return undefined;
    const { name } = service.spec;
    const title = `${minRate < MOST_FAIL_RATE ? 'some' : 'most'} requests to ${name} fail`;
    const figures = `${formatPercent(computeErrorRate(tally))} of ${Math.round(tally.requests)}`;
    const text = `${title}: in the last ${formatSpan(now - from)}, ${figures} got an answer from 500 to 599`;
    const until = findErrorsEnd(periods);
    const advice = `Use "swarm service logs ${name}" to see why`;
    const byStop = findLatestErrors(byStops.filter(({ isExpected }) => !isExpected));
    if (byStop?.periods.some(({ at }) => at > from) && !isFailing(sumSince(unexplained, from), SOME_FAIL_RATE))
      return { title, text, since: byStop.periods[0]?.at ?? from, until, advice, plannedStop: byStop.stop };
    // Errors that have ended need no rollback.
    const base = {
      title,
      text,
      since: findErrorsStart(periods, from),
      until,
      mayBeCausedByChange: until === undefined,
    };
    const whileUp = sumSince(periods, Math.max(from, findUpSince(service, context) + SAMPLE_INTERVAL));
    if (tally.timed > 0 || up === 0 || whileUp.errors === 0) return { ...base, advice };
    return {
      ...base,
      text: `${text}. No task has answered at port ${listRoutePorts(service.spec).join(' or ')}`,
      advice:
        'Check the port and the protocol of the route, and that the tasks listen at 0.0.0.0, not only at localhost',
    };
  };

function findLatestErrors(byStops: readonly StopErrors[]): StopErrors | undefined {
  const getEnd = ({ periods }: StopErrors): Millis => periods.at(-1)?.at ?? 0;
  return byStops.toSorted((a, b) => getEnd(b) - getEnd(a))[0];
}

const sumSince = (periods: readonly RequestPeriod[], from: Millis): RequestTally =>
  combineVersions(sumByVersion(periods.filter(({ at }) => at - SAMPLE_INTERVAL >= from)));

/** Returns since when the oldest running task runs. Requests from before say nothing about its port. */
function findUpSince({ id }: Service, { view }: HealthContext): Millis {
  const running = [...view.tasks.byService(id)].filter(({ status }) => status.state === 'running');
  return Math.min(...running.map(({ running_since }) => parseTime(running_since)));
}

/** Returns a service's periods, without those before a rollback that fixed the errors. */
export function listPeriodsSinceFix({ id, spec }: Service, { view, samples }: HealthContext): readonly RequestPeriod[] {
  const periods = samples.listRequestPeriods(id);
  const deploys = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '');
  const rollbacks = [...view.serviceRevisions.byService(id), ...deploys].filter(({ cause }) => cause === 'rolled_back');
  const rollbackTimes = rollbacks.map(({ created_at }) => parseTime(created_at));
  const withRequests = periods.filter((period) => combineVersions(period).requests > 0);
  const followsRollback = ({ at }: RequestPeriod): boolean =>
    rollbackTimes.some((time) => time <= at && at - time <= ROLLBACK_EFFECT_MS);
  const firstFixed = withRequests.findLast(
    (period, i) => !hasHighErrorRate(period) && hasHighErrorRate(withRequests[i - 1]) && followsRollback(period),
  );
  return firstFixed ? periods.filter(({ at }) => at >= firstFixed.at) : periods;
}

export function sumRecentRequests(
  periods: readonly RequestPeriod[],
  now: Millis,
): { tally: RequestTally; from: Millis } {
  let [tally, from] = [NO_REQUESTS, now];
  for (const period of periods.toReversed()) {
    const age = now - period.at;
    if (age >= WINDOW_MS.most || (age >= WINDOW_MS.least && tally.requests >= ENOUGH_REQUESTS)) break;
    [tally, from] = [addTallies(tally, combineVersions(period)), period.at - SAMPLE_INTERVAL];
  }
  return { tally, from };
}

/** Returns when the errors began: after the last period before `from` that had requests and almost no errors. */
function findErrorsStart(periods: readonly RequestPeriod[], from: Millis): Millis {
  const getErrorRate = (period: RequestPeriod): number => computeErrorRate(combineVersions(period));
  const lastGoodIndex = periods.findLastIndex((period) => period.at <= from && getErrorRate(period) < SOME_FAIL_RATE);
  return periods.slice(lastGoodIndex + 1).find((period) => getErrorRate(period) >= SOME_FAIL_RATE)?.at ?? from;
}

/** Returns when the errors ended, once two periods with requests have had almost no errors. */
export function findErrorsEnd(periods: readonly RequestPeriod[]): Millis | undefined {
  const after = periods.slice(
    periods.findLastIndex((period) => computeErrorRate(combineVersions(period)) >= SOME_FAIL_RATE) + 1,
  );
  return after.filter((period) => combineVersions(period).requests > 0).length >= 2 ? after[0]?.at : undefined;
}
