/** Decides which of a service's HTTP errors a planned stop explains. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Service } from '../../proto/types.js';
import { getDesiredReplicas } from '../service/stopped.js';
import { combineVersions, computeErrorRate, type RequestPeriod } from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import { computeErrorSpan, isDuringStop, listRelatedStops } from './planned-stops.js';
import type { HealthContext, PlannedAction, PlannedStop } from './problem.js';

/** The error rate from which a service has a problem. */
export const SOME_FAIL_RATE = 0.05;
/** The errors of a longer restart are reported, even if it was planned. */
const RESTART_MAX_MS: Millis = 60_000;
/** After these actions, the service runs another version or on other data, which may be why errors go on. */
const CHANGING_ACTIONS: readonly PlannedAction[] = ['update', 'rollback', 'restore'];

export const hasHighErrorRate = (period: RequestPeriod | undefined): boolean =>
  period !== undefined && computeErrorRate(combineVersions(period)) >= SOME_FAIL_RATE;

export interface StopErrors {
  stop: PlannedStop;
  /** The periods whose errors the stop explains. Never empty. */
  periods: readonly RequestPeriod[];
  /** Whether they are no problem at all: a service with one task is briefly down whenever that task restarts. */
  isExpected: boolean;
}

/**
 * Returns the stops with which errors began. A stop also explains the errors that follow it without a break, as of an
 * application that does not reconnect, unless a change may have caused those.
 */
export function attributeErrorsToStops(
  allPeriods: readonly RequestPeriod[],
  service: Service,
  context: HealthContext,
): StopErrors[] {
  if (!allPeriods.some(hasHighErrorRate)) return [];
  const periods = allPeriods.filter((period) => combineVersions(period).requests > 0);
  const stops = listRelatedStops(service, context);
  const outsideStops = periods.filter(({ at }) => !stops.some((stop) => isDuringStop(at, stop)));
  const changedAt = parseTime(context.view.serviceRevisions.byService(service.id).at(-1)?.created_at ?? '');
  return stops.flatMap((stop) => {
    const { from, until } = computeErrorSpan(stop);
    const during = periods.filter((period) => isDuringStop(period.at, stop) && hasHighErrorRate(period));
    const before = outsideStops.findLast(({ at }) => at < from);
    if (during.length === 0 || hasHighErrorRate(before)) return [];
    const after = outsideStops.filter(({ at }) => at > until);
    const recovery = after.findIndex((period) => !hasHighErrorRate(period));
    const lasting = recovery === -1 ? after : after.slice(0, recovery);
    const hasWorkedUnchanged = before !== undefined && changedAt < before.at - SAMPLE_INTERVAL;
    const explainsLasting = hasWorkedUnchanged && !CHANGING_ACTIONS.includes(stop.action);
    const isBriefRestart =
      stop.service.id === service.id && getDesiredReplicas(service) === 1 && stop.until - stop.from <= RESTART_MAX_MS;
    return {
      stop,
      periods: explainsLasting ? [...during, ...lasting] : during,
      isExpected: isBriefRestart && lasting.length === 0,
    };
  });
}
