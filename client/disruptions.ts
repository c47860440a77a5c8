/**
 * Counts the HTTP requests that a planned action has disrupted. While a service restarts, the nodes'
 * reverse proxies make its requests wait. They count the requests that were served after waiting (`held`), and those
 * that got a server error from the proxy itself (`lost`).
 */
import { sleep, type Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { subtractDisruptions } from '../model/route/disruption-counts.js';
import type { CountDisruptionsRequest } from '../proto/gen/swarm/v1/CountDisruptionsRequest.js';
import type { Disruption } from '../proto/gen/swarm/v1/Disruption.js';
import type { DisruptionScope } from '../proto/gen/swarm/v1/DisruptionScope.js';
import type { Service } from '../proto/types.js';
import type { DeployContext } from './context.js';

/**
 * How long to wait for the responses to held requests. A proxy forwards the last of them within `route_release_ms`, and
 * the response then needs some more time.
 */
const RESPONSE_TIMEOUT: Millis = limits.route_release_ms + 5_000;
const POLL_INTERVAL: Millis = 500;

export interface DisruptedRequests {
  service: string;
  held: number;
  /** Without the cut requests. */
  lost: number;
  /** Requests that ran out of time at a task that had to stop. */
  cut: number;
  /** Responses of the service's own tasks with a 5xx status. */
  errors: number;
  /** The longest time until a held request got its response, to a second. Undefined if no proxy has measured one. */
  longestWait: Millis | undefined;
  /** Whether some held requests have no response yet, and so are in neither count. */
  hasWaiting: boolean;
  /** The number of proxies that have not responded. */
  uncounted: number;
}

/** What an action stops. `updated` are the services that it replaces, and whose new tasks its command waits for. */
export type StopScope = Partial<DisruptionScope> & { updated?: readonly Service[] };

/**
 * Starts counting the disrupted requests of all sites that the action may disturb, without delaying it. The returned
 * function waits for the responses to held requests, and returns the sites with disruptions since the start. The list
 * is empty if the managers cannot provide counts.
 */
export function watchDisruptions(
  { cluster, call, clock }: DeployContext<'countDisruptions'>,
  { updated = [], services = [], stack = '', node_ids = [] }: StopScope,
): () => Promise<DisruptedRequests[]> {
  const scope = { services: [...services, ...updated.map(({ spec }) => spec.name)], stack, node_ids };
  if (scope.services.length + node_ids.length === 0 && stack === '') return () => Promise.resolve([]);
  const fetchCounts = (request: CountDisruptionsRequest) =>
    cluster.countDisruptions(request, call).catch(() => ({ disruptions: [], proxies: 0 }));
  const initialCounts = fetchCounts({ service_ids: [], scope });
  return async () => {
    const baseline = new Map((await initialCounts).disruptions.map((counter) => [getCounterKey(counter), counter]));
    if (baseline.size === 0) return [];
    // After a drain, the scope would select other services.
    const request = {
      service_ids: [...new Set([...baseline.values()].map(({ service_id }) => service_id))],
      scope: null,
    };
    // Work on data ends before the tasks have started again, so their hold may go on.
    const deadline = clock.monotonic() + RESPONSE_TIMEOUT + (updated.length > 0 ? 0 : limits.route_hold_ms);
    let latest = await fetchCounts(request);
    while (latest.disruptions.some(isWaiting) && clock.monotonic() < deadline) {
      await sleep(clock, POLL_INTERVAL);
      const next = await fetchCounts(request);
      if (next.disruptions.length === 0) break;
      latest = next;
    }
    const increases = latest.disruptions.flatMap((counter) => {
      const earlier = baseline.get(getCounterKey(counter));
      return earlier ? { ...counter, ...subtractDisruptions(counter, earlier), cut: counter.cut - earlier.cut } : [];
    });
    return [...Map.groupBy(increases, ({ service_id }) => service_id)]
      .map(([id, counters]) => ({
        service: counters[0]?.service_name || id,
        ...sumIncreases(counters),
        uncounted: latest.proxies - counters.length,
      }))
      .filter(({ held, lost, cut, errors, hasWaiting }) => held + lost + cut + errors > 0 || hasWaiting);
  };
}

function sumIncreases(increases: readonly Disruption[]): Omit<DisruptedRequests, 'service' | 'uncounted'> {
  // A swarmd that has restarted counts from 0 again, which gives a negative increase.
  const sum = (kind: 'held' | 'lost' | 'cut' | 'errors'): number =>
    increases.reduce((total, increase) => total + Math.max(0, increase[kind]), 0);
  const seconds = increases.flatMap(({ waits }) => Object.keys(waits).map(Number));
  return {
    held: sum('held'),
    // A proxy also counts a cut request as lost, unless its response had begun.
    lost: Math.max(0, sum('lost') - sum('cut')),
    cut: sum('cut'),
    errors: sum('errors'),
    longestWait: seconds.length > 0 ? 1000 * Math.max(...seconds) : undefined,
    hasWaiting: increases.some(isWaiting),
  };
}

const isWaiting = ({ waiting }: Disruption): boolean => waiting > 0;
const getCounterKey = ({ node_id, service_id }: Disruption): string => `${node_id} ${service_id}`;
