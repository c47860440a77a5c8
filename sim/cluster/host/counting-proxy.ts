/** The part of a node's proxy that its agent reads: how many requests each service has answered, and how many badly. */
import type { Proxy } from '../../../agent/ingress/proxy.js';
import { SECOND, type Clock, type Millis } from '../../../lib/clock.js';
import type { RequestTotals } from '../../../model/route/calls.js';
import type { RequestSample } from '../../../proto/gen/swarm/v1/RequestSample.js';
import type { Inbox } from './inbox.js';

/** A sample has a latency only if a task has answered. */
type Tally = Pick<RequestSample, 'requests' | 'errors' | 'latency'>;

const NONE: Tally = { requests: 0, errors: 0 };
const LATENCY = 0.01;

export class CountingProxy implements Proxy {
  readonly status = undefined;
  readonly #clock: Clock;
  readonly #inbox: Inbox;
  /** By service id. */
  #current = new Map<string, Tally>();
  #previous = new Map<string, Tally>();
  #periodStart: Millis;

  constructor(clock: Clock, inbox: Inbox) {
    this.#clock = clock;
    this.#inbox = inbox;
    this.#periodStart = clock.monotonic();
  }

  count(hostname: string, status: number, isFromTask: boolean): void {
    const service = this.#inbox.routes.values().find(({ routes }) => routes.some(({ host }) => host === hostname));
    if (!service) return;
    const tally = this.#current.getOrInsertComputed(service.key, () => ({ ...NONE }));
    tally.requests++;
    if (status >= 500) tally.errors++;
    if (isFromTask) tally.latency = LATENCY;
  }

  takeSamples(): Promise<RequestSample[]> {
    const now = this.#clock.monotonic();
    const seconds = (now - this.#periodStart) / SECOND;
    [this.#previous, this.#current, this.#periodStart] = [this.#current, new Map<string, Tally>(), now];
    const toSample = (service_id: string): RequestSample => ({
      ...(this.#previous.get(service_id) ?? NONE),
      ...{ service_id, canary: false, seconds },
    });
    return Promise.resolve([...this.#inbox.routes.keys()].map(toSample));
  }
  getRecentTotals(serviceIds: readonly string[]): Promise<RequestTotals[]> {
    const sum = (id: string): RequestTotals => {
      const [a, b] = [this.#previous.get(id) ?? NONE, this.#current.get(id) ?? NONE];
      return { requests: a.requests + b.requests, errors: a.errors + b.errors };
    };
    return Promise.resolve(serviceIds.map(sum));
  }

  // The routing of the history test reads the records from the inbox.
  update(): Promise<void> {
    return Promise.resolve();
  }
  setAvoidedTasks(): void {}
  ownsListener(): boolean {
    return false;
  }
  stop(): Promise<void> {
    return Promise.resolve();
  }
  remove(): Promise<void> {
    return Promise.resolve();
  }
}
