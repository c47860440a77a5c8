/**
 * Sums up the request statistics of all HAProxy worker processes for each service, and for its canary tasks. A period
 * is the time between two metrics samples. `records` is the routing data from the managers: the services, and the tasks
 * that get their requests (`targets`).
 *
 * While a service has no task, the proxy pauses its requests in the "waiting room": an HAProxy `backup` server that
 * leads back into the proxy. A service's "disruptions" are three counts: requests that were served after waiting there
 * (`held`), that are still there (`waiting`), and that got a server error from the proxy itself (`lost`).
 */
import type { Millis } from '../../lib/clock.js';
import type { RequestTotals, DisruptionCounts } from '../../model/route/calls.js';
import { addDisruptions, NO_DISRUPTIONS } from '../../model/route/disruption-counts.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { StatsRow } from './command-output.js';
import type { BackendOutcomes } from './outcomes.js';
import type { ProxyRecords } from './records.js';
import { parseBackendName, parseServerName } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

/**
 * What one worker has counted since it was last read. A row without a `server` has the totals of its backend. In a row,
 * `answers` counts responses, `errors` those with a 5xx status, and `failures` the requests that got no valid response.
 */
export interface WorkerCounts {
  rows: readonly StatsRow[];
  /** The held and lost requests. Undefined if the worker's HAProxy or its configuration does not count them. */
  outcomes?: BackendOutcomes;
  cuts?: readonly CutRequests[];
}

/** Requests that ran out of time at a task that had to stop. */
export interface CutRequests {
  backend: string;
  count: number;
}

interface RequestSums {
  requests: number;
  errors: number;
  /** The number of responses from tasks, and the sum of their latencies. */
  answers: number;
  totalLatency: Millis;
}
const createEmptySums = (): RequestSums => ({ requests: 0, errors: 0, answers: 0, totalLatency: 0 });

export class RequestCounter {
  readonly #records: Pick<ProxyRecords, 'services' | 'targets'>;
  /** By service id. */
  #currentPeriod = new Map<string, Record<'all' | 'canaries', RequestSums>>();
  #previousPeriod = new Map<string, Record<'all' | 'canaries', RequestSums>>();
  /**
   * The service id of each task that was a canary when last seen in this period. The task may have been removed since.
   */
  #canaryServiceIds = new Map<string, string>();
  #periodStart: Millis;
  /** Held and lost requests, by service id. These counts are cumulative: a new period does not reset them. */
  readonly #disruptions = new Map<string, DisruptionCounts>();
  /** Cut requests, by service id. These are cumulative too. */
  readonly #cutCounts = new Map<string, number>();

  constructor(records: Pick<ProxyRecords, 'services' | 'targets'>, now: Millis) {
    this.#records = records;
    this.#periodStart = now;
  }

  /** Call it when the records have changed. */
  updateCanaries(): void {
    for (const { key, service_id: serviceId, canary } of this.#records.targets.values()) {
      if (canary) this.#canaryServiceIds.set(key, serviceId);
      else this.#canaryServiceIds.delete(key);
    }
  }

  /** Adds one reading of all workers. */
  add(workers: readonly WorkerCounts[]): void {
    for (const [serviceId, counted] of this.#disruptions) this.#disruptions.set(serviceId, { ...counted, waiting: 0 });
    for (const { rows, outcomes, cuts = [] } of workers) {
      for (const [backend, delta] of outcomes ?? rows.map(estimateDisruptions)) this.#addDisruptions(backend, delta);
      for (const { backend, count } of cuts) {
        const { serviceId } = parseBackendName(backend);
        this.#cutCounts.set(serviceId, (this.#cutCounts.get(serviceId) ?? 0) + count);
      }
      this.#addRows(rows);
    }
  }

  #addRows(rows: readonly StatsRow[]): void {
    for (const { backend, server, answers, errors, failures, latency } of rows) {
      const { serviceId } = parseBackendName(backend);
      const sums = this.#currentPeriod.getOrInsertComputed(serviceId, () => ({
        all: createEmptySums(),
        canaries: createEmptySums(),
      }));
      const latencySums = { answers, totalLatency: answers * latency };
      if (server === undefined) addTo(sums.all, { requests: answers, errors });
      // A held request enters its backend twice, so one pass is subtracted.
      else if (server === WAITING_ROOM) addTo(sums.all, { requests: -answers, errors: -errors });
      else addTo(sums.all, latencySums);
      if (server !== undefined && this.#canaryServiceIds.has(parseServerName(server).taskId))
        addTo(sums.canaries, { requests: answers + failures, errors: errors + failures, ...latencySums });
    }
  }

  #addDisruptions(backend: string, delta: DisruptionCounts): void {
    const { serviceId } = parseBackendName(backend);
    this.#disruptions.set(serviceId, addDisruptions(this.#disruptions.get(serviceId) ?? NO_DISRUPTIONS, delta));
  }

  /** Returns a service's totals of the current and the previous period, without ending the current period. */
  getRecentTotals(serviceId: string): RequestTotals {
    const sums = createEmptySums();
    for (const period of [this.#previousPeriod, this.#currentPeriod]) addTo(sums, period.get(serviceId)?.all ?? {});
    const cut = this.#cutCounts.get(serviceId);
    return { ...clampTotals(sums), disrupted: this.#disruptions.get(serviceId) ?? NO_DISRUPTIONS, ...(cut && { cut }) };
  }

  /** Ends the current period, and returns its samples. */
  takeSamples(now: Millis): RequestSample[] {
    const seconds = (now - this.#periodStart) / 1000;
    const withCanaries = new Set(this.#canaryServiceIds.values());
    const samples = [...this.#records.services.keys()].flatMap((serviceId) => {
      const { all, canaries } = this.#currentPeriod.get(serviceId) ?? {
        all: createEmptySums(),
        canaries: createEmptySums(),
      };
      // The canaries may show more errors than the whole service: HAProxy counts an aborted response as a failure of
      // its server, but the backend's totals count it by the status with which it began. That surplus is removed.
      const surplus = Math.max(0, canaries.errors - all.errors);
      addTo(canaries, { requests: -surplus, errors: -surplus });
      const toSample = (canary: boolean, { requests, errors, answers, totalLatency }: RequestSums): RequestSample => ({
        ...{ service_id: serviceId, canary, seconds, ...clampTotals({ requests, errors }) },
        ...(answers > 0 && { latency: totalLatency / answers / 1000 }),
      });
      return [
        toSample(false, subtractSums(all, canaries)),
        ...(withCanaries.has(serviceId) ? [toSample(true, canaries)] : []),
      ];
    });
    for (const counts of [this.#disruptions, this.#cutCounts])
      for (const id of counts.keys()) if (!this.#records.services.has(id)) counts.delete(id);
    this.#previousPeriod = this.#currentPeriod;
    this.#currentPeriod = new Map();
    this.#canaryServiceIds = new Map();
    this.#periodStart = now;
    this.updateCanaries();
    return samples;
  }
}

/**
 * Estimates the held and lost requests for workers that do not count them. Lost requests are the backend's errors minus
 * those of its servers, since the rest come from the proxy itself. So the backend's row adds its errors, and each
 * server's row subtracts its own. A held request may be counted as failed twice.
 */
function estimateDisruptions({ backend, server, answers, errors }: StatsRow): [string, DisruptionCounts] {
  const held = server === WAITING_ROOM ? answers - errors : 0;
  return [backend, { ...NO_DISRUPTIONS, held, lost: server === undefined ? errors : -errors }];
}

/**
 * Makes the totals consistent. A server counts a response when it begins, and a backend when it ends, which may be in
 * the next period.
 */
const clampTotals = ({ requests, errors }: RequestTotals): RequestTotals => ({
  requests: Math.max(0, requests, errors),
  errors: Math.max(0, errors),
});

function addTo(
  sums: RequestSums,
  { requests = 0, errors = 0, answers = 0, totalLatency = 0 }: Partial<RequestSums>,
): void {
  sums.requests += requests;
  sums.errors += errors;
  sums.answers += answers;
  sums.totalLatency += totalLatency;
}

const subtractSums = (all: RequestSums, part: RequestSums): RequestSums => ({
  requests: all.requests - part.requests,
  errors: all.errors - part.errors,
  answers: all.answers - part.answers,
  totalLatency: all.totalLatency - part.totalLatency,
});
