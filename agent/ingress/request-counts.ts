/**
 * Sums up the request statistics of all HAProxy workers for each service, and for its canary tasks. A period is the
 * time between two metrics samples. A held request is one that paused in the waiting room while its service had no
 * task.
 */
import type { Millis } from '../../lib/clock.js';
import type { RequestTotals, DisruptionCounts } from '../../model/route/calls.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { Row } from './answers.js';
import type { BackendOutcomes } from './outcomes.js';
import type { ProxyRecords } from './records.js';
import { backendOf, serverOf } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

/** What one worker has counted since it was last read. */
export interface WorkerCounts {
  rows: readonly Row[];
  /** The held and lost requests. Undefined if the worker's version or configuration is too old to count them. */
  outcomes?: BackendOutcomes;
}

interface Sums {
  requests: number;
  errors: number;
  /** The number of responses from tasks, and the sum of their latencies. */
  answers: number;
  waited: Millis;
}
const nothing = (): Sums => ({ requests: 0, errors: 0, answers: 0, waited: 0 });

const UNDISTURBED: Required<DisruptionCounts> = { held: 0, lost: 0, waiting: 0 };

export class RequestCounts {
  readonly #records: Pick<ProxyRecords, 'services' | 'targets'>;
  /** By service id. */
  #sums = new Map<string, Record<'all' | 'canaries', Sums>>();
  #before = new Map<string, Record<'all' | 'canaries', Sums>>();
  /**
   * The service id of each task that was a canary when last seen in this period. The task may have been removed since.
   */
  #canaries = new Map<string, string>();
  #since: Millis;
  /** Held and lost requests, by service id. These counts are cumulative: a new period does not reset them. */
  readonly #disrupted = new Map<string, Required<DisruptionCounts>>();

  constructor(records: Pick<ProxyRecords, 'services' | 'targets'>, now: Millis) {
    this.#records = records;
    this.#since = now;
  }

  /** Call it when the records have changed. */
  noteCanaries(): void {
    for (const { key, service_id: serviceId, canary } of this.#records.targets.values()) {
      if (canary) this.#canaries.set(key, serviceId);
      else this.#canaries.delete(key);
    }
  }

  /** Adds one reading of all workers. */
  add(workers: readonly WorkerCounts[]): void {
    for (const [serviceId, counted] of this.#disrupted) this.#disrupted.set(serviceId, { ...counted, waiting: 0 });
    for (const { rows, outcomes } of workers) {
      for (const [backend, more] of outcomes ?? rows.map(estimateOutcome)) this.#addDisrupted(backend, more);
      this.#addRows(rows);
    }
  }

  #addRows(rows: readonly Row[]): void {
    for (const { backend, server, answers, errors, failures, latency } of rows) {
      const { serviceId } = backendOf(backend);
      const sums = this.#sums.get(serviceId) ?? { all: nothing(), canaries: nothing() };
      this.#sums.set(serviceId, sums);
      const timed = { answers, waited: answers * latency };
      if (server === undefined) addTo(sums.all, { requests: answers, errors });
      // A held request enters its backend twice.
      else if (server === WAITING_ROOM) addTo(sums.all, { requests: -answers, errors: -errors });
      else addTo(sums.all, timed);
      if (server !== undefined && this.#canaries.has(serverOf(server).taskId))
        addTo(sums.canaries, { requests: answers + failures, errors: errors + failures, ...timed });
    }
  }

  #addDisrupted(backend: string, more: Required<DisruptionCounts>): void {
    const { serviceId } = backendOf(backend);
    const { held, lost, waiting } = this.#disrupted.get(serviceId) ?? UNDISTURBED;
    this.#disrupted.set(serviceId, {
      held: held + more.held,
      lost: lost + more.lost,
      waiting: waiting + more.waiting,
    });
  }

  /** Returns a service's totals of the current and the previous period, without ending the current period. */
  latest(serviceId: string): RequestTotals {
    const sums = nothing();
    for (const period of [this.#before, this.#sums]) addTo(sums, period.get(serviceId)?.all ?? {});
    return { ...possible(sums), disrupted: this.#disrupted.get(serviceId) ?? UNDISTURBED };
  }

  /** Ends the current period, and returns its samples. */
  take(now: Millis): RequestSample[] {
    const seconds = (now - this.#since) / 1000;
    const withCanaries = new Set(this.#canaries.values());
    const samples = [...this.#records.services.keys()].flatMap((serviceId) => {
      const { all, canaries } = this.#sums.get(serviceId) ?? { all: nothing(), canaries: nothing() };
      // An aborted response counts as a failure of its server, but the backend counts the status with which it began.
      const surplus = Math.max(0, canaries.errors - all.errors);
      addTo(canaries, { requests: -surplus, errors: -surplus });
      const sample = (canary: boolean, { requests, errors, answers, waited }: Sums): RequestSample => ({
        ...{ service_id: serviceId, canary, seconds, ...possible({ requests, errors }) },
        ...(answers > 0 && { latency: waited / answers / 1000 }),
      });
      return [sample(false, without(all, canaries)), ...(withCanaries.has(serviceId) ? [sample(true, canaries)] : [])];
    });
    for (const id of this.#disrupted.keys()) if (!this.#records.services.has(id)) this.#disrupted.delete(id);
    this.#before = this.#sums;
    this.#sums = new Map();
    this.#canaries = new Map();
    this.#since = now;
    this.noteCanaries();
    return samples;
  }
}

/**
 * For workers that do not count held and lost requests. The errors of a backend that none of its servers has sent come
 * from the proxy itself. A held request may fail twice.
 */
function estimateOutcome({ backend, server, answers, errors }: Row): [string, Required<DisruptionCounts>] {
  const held = server === WAITING_ROOM ? answers - errors : 0;
  return [backend, { held, lost: server === undefined ? errors : -errors, waiting: 0 }];
}

/**
 * Makes the totals consistent. A server counts a response when it begins, and a backend when it ends, which may be in
 * the next period.
 */
const possible = ({ requests, errors }: RequestTotals): RequestTotals => ({
  requests: Math.max(0, requests, errors),
  errors: Math.max(0, errors),
});

function addTo(sums: Sums, { requests = 0, errors = 0, answers = 0, waited = 0 }: Partial<Sums>): void {
  sums.requests += requests;
  sums.errors += errors;
  sums.answers += answers;
  sums.waited += waited;
}

const without = (all: Sums, part: Sums): Sums => ({
  requests: all.requests - part.requests,
  errors: all.errors - part.errors,
  answers: all.answers - part.answers,
  waited: all.waited - part.waited,
});
