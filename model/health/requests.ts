/**
 * The health rules for the HTTP error rate of services behind the reverse proxy. A `RequestPeriod` holds a service's
 * request counts between two samples, separately for ordinary tasks and canaries; `combineVersions` adds both up. In
 * the resulting tally, `timed` counts the requests that a task has answered, so that their latency is known. `up` is
 * the number of the service's tasks that are up.
 */
import { nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import type { Service, VolumeOperation } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { getServedRoutes } from '../route/hosts.js';
import { listRoutePorts } from '../route/ports.js';
import { shouldHaveNoTasks } from '../service/stopped.js';
import {
  addTallies,
  combineVersions,
  computeErrorRate,
  NO_REQUESTS,
  type RequestPeriod,
  type RequestTally,
} from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import { formatPercent } from './nodes.js';
import type { HealthContext, HealthFinding } from './problem.js';
import { excludePlannedRestarts } from './restarts.js';
import type { ServiceHealth } from './slots.js';

/** The error rates at which the two rules fire. */
export const SOME_FAIL_RATE = 0.05;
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
    const periods = excludePlannedRestarts(listPeriodsSinceFix(service, context), hasHighErrorRate, service, context);
    const { tally, from } = sumRecentRequests(periods, now);
    if (tally.errors < MIN_ERRORS || computeErrorRate(tally) < minRate) return undefined;
    const { name } = service.spec;
    const title = `${minRate < MOST_FAIL_RATE ? 'some' : 'most'} requests to ${name} fail`;
    const figures = `${formatPercent(computeErrorRate(tally))} of ${Math.round(tally.requests)}`;
    const text = `${title}: in the last ${formatSpan(now - from)}, ${figures} got an answer from 500 to 599`;
    const until = findErrorsEnd(periods);
    const move = attributeErrorsToMove(service, periods, MIN_ERRORS, context);
    if (move) return { title, text, until, ...move };
    // Errors that have ended need no rollback.
    const base = {
      title,
      text,
      since: findErrorsStart(periods, from),
      until,
      mayBeCausedByChange: until === undefined,
    };
    if (tally.timed > 0 || up === 0) return { ...base, advice: `Use "swarm service logs ${name}" to see why` };
    return {
      ...base,
      text: `${text}. No task has answered at port ${listRoutePorts(service.spec).join(' or ')}`,
      advice:
        'Check the port and the protocol of the route, and that the tasks listen at 0.0.0.0, not only at localhost',
    };
  };

const hasHighErrorRate = (period: RequestPeriod | undefined): boolean =>
  period !== undefined && computeErrorRate(combineVersions(period)) >= SOME_FAIL_RATE;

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

/** The time for a moved database to start on its new node, and for the errors to be reported. */
const STARTUP_GRACE_MS: Millis = 60_000;

/**
 * Attributes a service's HTTP errors to a volume move. A database is unavailable while its volume moves or while it
 * switches over to its standby, so the other services of its stack respond with errors. If a service's errors began
 * with a move, returns the fields that say so in the finding. Fewer than `minErrors` errors before the move are ignored
 * as noise. If the service was changed since the move, that change remains the likely cause.
 */
function attributeErrorsToMove(
  service: Service,
  periods: readonly RequestPeriod[],
  minErrors: number,
  { view }: HealthContext,
): Pick<HealthFinding, 'since' | 'advice' | 'isUnrelatedToChange'> | undefined {
  const stack = service.spec.labels[STACK_LABEL];
  if (stack === undefined) return undefined;
  const isInStack = (name: string): boolean => view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const changeTimes = view.serviceRevisions.byService(service.id).map(({ created_at }) => parseTime(created_at));
  const failing = periods.filter((period) => combineVersions(period).errors > 0);
  for (const { id, services, history } of view.volumes.values()) {
    const move = history.findLast(({ kind, state }) => kind === 'move' && state === 'succeeded');
    if (!move || !services.some(isInStack)) continue;
    const [from, until] = [computeDowntimeStart(move), parseTime(move.ended_at) + STARTUP_GRACE_MS];
    const first = failing.find(({ at }) => at >= from && at <= until);
    const earlierErrors = failing
      .filter(({ at }) => at < from)
      .reduce((sum, period) => sum + combineVersions(period).errors, 0);
    if (!first || earlierErrors >= minErrors || changeTimes.some((at) => at >= from)) continue;
    const advice = `The errors began when volume ${id} moved to another node. If they go on, use "swarm service logs ${service.spec.name}" to see why`;
    return { since: first.at, advice, isUnrelatedToChange: true };
  }
  return undefined;
}

/**
 * A move that copies files stops the volume's tasks only at its end, for the duration `paused`. A move that promotes a
 * standby database instead (`promotion`) counts from its request.
 */
const computeDowntimeStart = ({ promotion, requested_at, ended_at, paused }: VolumeOperation): Millis =>
  promotion === 'none' ? parseTime(ended_at) - nanosToMillis(paused) : parseTime(requested_at);
