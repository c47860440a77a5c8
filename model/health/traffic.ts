/**
 * The request statistics for `swarm status`: the HTTP responses (`answers`) of each service, and of its canaries. The
 * nodes' reverse proxies report request counts for each sampling interval. A "period" is one such interval, which ends
 * at `at`, and a "tally" is the sum of several periods.
 */
import { parseTime } from '../../lib/clock.js';
import type { Answers } from '../../proto/gen/swarm/v1/Answers.js';
import type { Traffic } from '../../proto/gen/swarm/v1/Traffic.js';
import type { Trial } from '../../proto/gen/swarm/v1/Trial.js';
import type { Service } from '../../proto/types.js';
import { getServedRoutes } from '../route/hosts.js';
import { listRoutePorts } from '../route/ports.js';
import { isAwaitingPromotion } from '../service/canary.js';
import { computeMeanLatency, sumByVersion, type RequestTally } from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import type { HealthContext } from './problem.js';
import { sumRecentRequests, listPeriodsSinceFix } from './requests.js';
import { findRollbackSuggestion } from './rollback-advice.js';

/**
 * Sums the service's recent requests, over the same time window as the alert rules for error rates. Periods before a
 * rollback that fixed the errors are left out. Returns undefined if no proxy has reported on the service.
 */
export function summarizeTraffic(service: Service, context: HealthContext): Traffic | undefined {
  const { spec } = service;
  const periods = getServedRoutes(service).length > 0 ? listPeriodsSinceFix(service, context) : [];
  const { tally, from } = sumRecentRequests(periods, context.now);
  const last = periods.at(-1);
  return last && last.at > from ? { service: spec.name, answers: toResponseStats(tally, last.at - from) } : undefined;
}

/**
 * Compares a service's canaries with its stable tasks, and names the rollback that would abort the canaries. Returns
 * undefined if it has no canaries that could be promoted.
 */
export function summarizeCanaryTrial(service: Service, context: HealthContext): Trial | undefined {
  if (!isAwaitingPromotion(service) || service.stopped) return undefined;
  const { id, spec, update_status: status } = service;
  const trial = {
    service: spec.name,
    abort: findRollbackSuggestion({ subject: { kind: 'service', id, name: spec.name } }, context),
  };
  if (listRoutePorts(spec).length === 0) return { ...trial, stable: null, canary: null };
  // Only periods after the start of the update count, since an earlier one may include the canaries of the previous
  // update.
  const startedAt = parseTime(status?.started_at ?? '');
  const periods = context.samples.listRequestPeriods(id).filter(({ at }) => at - SAMPLE_INTERVAL >= startedAt);
  const { stable, canary } = sumByVersion(periods);
  const spanMs = periods.length * SAMPLE_INTERVAL;
  return { ...trial, stable: toResponseStats(stable, spanMs), canary: toResponseStats(canary, spanMs) };
}

const toResponseStats = (tally: RequestTally, spanMs: number): Answers => ({
  seconds: Math.round(spanMs / 1000),
  requests: Math.round(tally.requests),
  errors: Math.round(tally.errors),
  latency: Number((computeMeanLatency(tally) ?? 0).toPrecision(3)),
});
