/** The request statistics for `swarm status`: the HTTP responses of each service, and of its canaries. */
import { parseTime } from '../../lib/clock.js';
import type { Answers } from '../../proto/gen/swarm/v1/Answers.js';
import type { Traffic } from '../../proto/gen/swarm/v1/Traffic.js';
import type { Trial } from '../../proto/gen/swarm/v1/Trial.js';
import type { Service } from '../../proto/types.js';
import { servedRoutes } from '../route/hosts.js';
import { routePortsOf } from '../route/ports.js';
import { awaitsPromotion } from '../service/canary.js';
import { latencyOf, sumOfSides, type Tally } from '../usage/requests.js';
import { SAMPLE_EVERY } from '../usage/use.js';
import type { Facts } from './problem.js';
import { latestOf, sinceRemedy } from './requests.js';
import { wayBackFrom } from './way-back.js';

/** Covers the same time window as the error rate rules. Returns undefined if no proxy has reported on the service. */
export function trafficOf(service: Service, facts: Facts): Traffic | undefined {
  const { spec } = service;
  const periods = servedRoutes(service).length > 0 ? sinceRemedy(service, facts) : [];
  const { tally, from } = latestOf(periods, facts.now);
  const last = periods.at(-1);
  return last && last.at > from ? { service: spec.name, answers: answersOf(tally, last.at - from) } : undefined;
}

/**
 * Compares a service's canaries with its stable tasks. Returns undefined if it has no canaries that could be promoted.
 */
export function trialOf(service: Service, facts: Facts): Trial | undefined {
  if (!awaitsPromotion(service) || service.stopped) return undefined;
  const { id, spec, update_status: status } = service;
  const trial = {
    service: spec.name,
    abort: wayBackFrom({ subject: { kind: 'service', id, name: spec.name } }, facts),
  };
  if (routePortsOf(spec).length === 0) return { ...trial, stable: null, canary: null };
  // An earlier period may include the canaries of the previous update.
  const began = parseTime(status?.started_at ?? '');
  const periods = facts.measured.requestsOf(id).filter(({ at }) => at - SAMPLE_EVERY >= began);
  const { stable, canary } = sumOfSides(periods);
  const span = periods.length * SAMPLE_EVERY;
  return { ...trial, stable: answersOf(stable, span), canary: answersOf(canary, span) };
}

const answersOf = (tally: Tally, span: number): Answers => ({
  seconds: Math.round(span / 1000),
  requests: Math.round(tally.requests),
  errors: Math.round(tally.errors),
  latency: Number((latencyOf(tally) ?? 0).toPrecision(3)),
});
