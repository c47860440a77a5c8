/**
 * Prometheus metrics about the HTTP requests that the nodes' reverse proxies have served. Only the leader exports them.
 */
import type { Millis } from '../../lib/clock.js';
import {
  defineCounter,
  defineGauge,
  createMetricPrinters,
  type MetricPrinter,
  type ScrapedMetric,
} from '../../lib/metrics.js';
import { getServedRoutes } from '../../model/route/hosts.js';
import {
  computeMeanLatency,
  sumByVersion,
  type TalliesByVersion,
  type RequestTally,
} from '../../model/usage/requests.js';
import type { Service } from '../../proto/types.js';
import { SERVICE_LABELS, getServiceLabels } from './labels.js';
import type { ManagerMetricsSource } from './metrics-source.js';

const LABELS = [...SERVICE_LABELS, 'canary'] as const;
const LATENCY_WINDOW: Millis = 60_000;

interface RequestMetricsInput {
  services: readonly Service[];
  requests: ManagerMetricsSource['requests'];
  now: Millis;
}

/**
 * Yields a series for each service's stable tasks, and one for its canaries. A service that may get canaries has that
 * series from the start, so that Prometheus sees its first increment. A "tally" has the request counts of one of these
 * two versions.
 */
function* listStableAndCanarySeries(
  { services }: RequestMetricsInput,
  getTallies: (serviceId: string) => TalliesByVersion | undefined,
  getValue: (tally: RequestTally) => number | undefined,
) {
  for (const service of services) {
    const tallies = getTallies(service.id);
    if (!tallies) continue;
    const labels = getServiceLabels(service);
    yield [{ ...labels, canary: 'false' }, getValue(tallies.stable)] as const;
    if (service.spec.canary) yield [{ ...labels, canary: 'true' }, getValue(tallies.canary)] as const;
  }
}

const createRequestCounter = (name: string, help: string, getValue: (tally: RequestTally) => number) =>
  defineCounter(name, LABELS, help, (input: RequestMetricsInput) =>
    listStableAndCanarySeries(input, (id) => input.requests.findTotal(id), getValue),
  );

export const REQUEST_METRICS: ScrapedMetric<RequestMetricsInput>[] = [
  createRequestCounter(
    'swarm_service_requests_total',
    'Requests to the routes of a service',
    ({ requests }) => requests,
  ),
  createRequestCounter(
    'swarm_service_request_errors_total',
    'Requests with a 5xx response from a task or the proxy',
    ({ errors }) => errors,
  ),
  defineGauge(
    'swarm_service_request_latency_seconds',
    LABELS,
    "The mean time until a task's answer begins, in the last minute. No series if no task has answered",
    (input: RequestMetricsInput) => {
      const lastMinute = (id: string): TalliesByVersion =>
        sumByVersion(input.requests.listPeriods(id).filter(({ at }) => at > input.now - LATENCY_WINDOW));
      return listStableAndCanarySeries(input, lastMinute, computeMeanLatency);
    },
  ),
];

/** Returns the printers of the request metrics, for the services that have HTTP routes. */
export function listRequestPrinters({ store: { view }, requests }: ManagerMetricsSource, now: Millis): MetricPrinter[] {
  const services = [...view.services.values()].filter((service) => getServedRoutes(service).length > 0);
  return createMetricPrinters(REQUEST_METRICS, { services, requests, now });
}
