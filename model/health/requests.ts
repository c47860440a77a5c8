/**
 * The health rules for the HTTP error rate of services with routes. A period holds a service's request counts between
 * two samples, separately for stable tasks and canaries.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import type { Service } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { servedRoutes } from '../route/hosts.js';
import { routePortsOf } from '../route/ports.js';
import { wantsNoTasks } from '../service/stopped.js';
import { addTallies, bothSides, errorShare, NO_REQUESTS, type Period, type Tally } from '../usage/requests.js';
import { SAMPLE_EVERY } from '../usage/use.js';
import { blameOnMove } from './data-moves.js';
import { percent } from './nodes.js';
import type { Facts, Finding } from './problem.js';
import { withoutRestarts } from './restarts.js';
import type { ServiceState } from './slots.js';

/** The error rates at which the two rules fire. */
export const SOME_FAIL = 0.05;
export const MOST_FAIL = 0.5;
/** The rules examine the last minute, and go further back until they have enough requests. */
const SPAN = { least: 60_000, most: 300_000 };
const ENOUGH_REQUESTS = 20;
const LEAST_ERRORS = 5;
/** Errors that end within this time after a rollback are considered fixed by the rollback. */
const REMEDY_TAKES: Millis = 120_000;

export const requestsFail =
  (least: number) =>
  ({ service, up }: ServiceState, facts: Facts): Finding | undefined => {
    const { now } = facts;
    // If the user has stopped all tasks, 503 is the expected response.
    if (servedRoutes(service).length === 0 || wantsNoTasks(service)) return undefined;
    const periods = withoutRestarts(sinceRemedy(service, facts), isBad, service, facts);
    const { tally, from } = latestOf(periods, now);
    if (tally.errors < LEAST_ERRORS || errorShare(tally) < least) return undefined;
    const { name } = service.spec;
    const title = `${least < MOST_FAIL ? 'some' : 'most'} requests to ${name} fail`;
    const figures = `${percent(errorShare(tally))} of ${Math.round(tally.requests)}`;
    const text = `${title}: in the last ${formatSpan(now - from)}, ${figures} got an answer from 500 to 599`;
    const until = endOf(periods);
    const move = blameOnMove(service, periods, LEAST_ERRORS, facts);
    if (move) return { title, text, until, ...move };
    // Errors that have ended need no rollback.
    const found = { title, text, since: beginningOf(periods, from), until, suspectsChange: until === undefined };
    if (tally.timed > 0 || up === 0) return { ...found, advice: `Use "swarm service logs ${name}" to see why` };
    return {
      ...found,
      text: `${text}. No task has answered at port ${routePortsOf(service.spec).join(' or ')}`,
      advice:
        'Check the port and the protocol of the route, and that the tasks listen at 0.0.0.0, not only at localhost',
    };
  };

const isBad = (period: Period | undefined): boolean =>
  period !== undefined && errorShare(bothSides(period)) >= SOME_FAIL;

/** Returns a service's periods, without those before a rollback that fixed the errors. */
export function sinceRemedy({ id, spec }: Service, { view, measured }: Facts): readonly Period[] {
  const periods = measured.requestsOf(id);
  const deploys = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '');
  const remedies = [...view.serviceRevisions.byService(id), ...deploys].filter(({ cause }) => cause === 'rolled_back');
  const changes = remedies.map(({ created_at }) => parseTime(created_at));
  const visited = periods.filter((period) => bothSides(period).requests > 0);
  const followsChange = ({ at }: Period): boolean => changes.some((time) => time <= at && at - time <= REMEDY_TAKES);
  const cured = visited.findLast((period, i) => !isBad(period) && isBad(visited[i - 1]) && followsChange(period));
  return cured ? periods.filter(({ at }) => at >= cured.at) : periods;
}

export function latestOf(periods: readonly Period[], now: Millis): { tally: Tally; from: Millis } {
  let [tally, from] = [NO_REQUESTS, now];
  for (const period of periods.toReversed()) {
    const age = now - period.at;
    if (age >= SPAN.most || (age >= SPAN.least && tally.requests >= ENOUGH_REQUESTS)) break;
    [tally, from] = [addTallies(tally, bothSides(period)), period.at - SAMPLE_EVERY];
  }
  return { tally, from };
}

/** Returns when the errors began: after the last period before `from` that had requests and almost no errors. */
function beginningOf(periods: readonly Period[], from: Millis): Millis {
  const shareIn = (period: Period): number => errorShare(bothSides(period));
  const good = periods.findLastIndex((period) => period.at <= from && shareIn(period) < SOME_FAIL);
  return periods.slice(good + 1).find((period) => shareIn(period) >= SOME_FAIL)?.at ?? from;
}

/** Returns when the errors ended, once two periods with requests have had almost no errors. */
export function endOf(periods: readonly Period[]): Millis | undefined {
  const after = periods.slice(periods.findLastIndex((period) => errorShare(bothSides(period)) >= SOME_FAIL) + 1);
  return after.filter((period) => bothSides(period).requests > 0).length >= 2 ? after[0]?.at : undefined;
}
