/** Metrics about the HTTP requests that the proxies have served. Only the leader exports them. */
import type { Millis } from '../../lib/clock.js';
import { counter, gauge, printers, type Printer, type Reading } from '../../lib/metrics.js';
import { servedRoutes } from '../../model/route/hosts.js';
import { latencyOf, sumOfSides, type Sides, type Tally } from '../../model/usage/requests.js';
import type { Service } from '../../proto/types.js';
import { SERVICE, serviceLabels } from './labels.js';
import type { Probe } from './probe.js';

const LABELS = [...SERVICE, 'canary'] as const;
const LATENCY_SPAN: Millis = 60_000;

interface Source {
  services: readonly Service[];
  requests: Probe['requests'];
  now: Millis;
}

/**
 * Yields a series for each service's stable tasks, and one for its canaries. A service that may get canaries has that
 * series from the start, so that Prometheus sees its first increment.
 */
function* bySide(
  { services }: Source,
  sidesOf: (serviceId: string) => Sides | undefined,
  valueOf: (tally: Tally) => number | undefined,
) {
  for (const service of services) {
    const sides = sidesOf(service.id);
    if (!sides) continue;
    const labels = serviceLabels(service);
    yield [{ ...labels, canary: 'false' }, valueOf(sides.stable)] as const;
    if (service.spec.canary) yield [{ ...labels, canary: 'true' }, valueOf(sides.canary)] as const;
  }
}

const total = (name: string, help: string, valueOf: (tally: Tally) => number) =>
  counter(name, LABELS, help, (source: Source) => bySide(source, (id) => source.requests.totalOf(id), valueOf));

export const REQUEST_METRICS: Reading<Source>[] = [
  total('swarm_service_requests_total', 'Requests to the routes of a service', ({ requests }) => requests),
  total(
    'swarm_service_request_errors_total',
    'Requests with a 5xx response from a task or the proxy',
    ({ errors }) => errors,
  ),
  gauge(
    'swarm_service_request_latency_seconds',
    LABELS,
    "The mean time until a task's answer begins, in the last minute. No series if no task has answered",
    (source: Source) => {
      const lastMinute = (id: string): Sides =>
        sumOfSides(source.requests.ofService(id).filter(({ at }) => at > source.now - LATENCY_SPAN));
      return bySide(source, lastMinute, latencyOf);
    },
  ),
];

export function requestPrinters({ store: { view }, requests }: Probe, now: Millis): Printer[] {
  const services = [...view.services.values()].filter((service) => servedRoutes(service).length > 0);
  return printers(REQUEST_METRICS, { services, requests, now });
}
