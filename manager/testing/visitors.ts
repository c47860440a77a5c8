import type { Millis } from '../../lib/clock.js';
import { getServedRoutes } from '../../model/route/hosts.js';
import { isDesiredToRun } from '../../model/task/state.js';
import {
  addTallies,
  combineVersions,
  NO_REQUESTS,
  type RequestTally,
  type TimedPeriod,
} from '../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../model/usage/use.js';
import type { Task } from '../../proto/types.js';
import type { DeployWorld } from './deploys.js';

const KEPT = 36;

/**
 * For tests: the visitors of a `DeployWorld`, as its proxies would count them. A request fails if no task serves, or
 * if it goes to one whose image has the tag "500".
 */
export class Visitors {
  /** For each service with routes. */
  perSecond = 5;
  /** The share of requests that fail for a reason outside the tasks. */
  outage = 0;
  isBroken = (task: Task): boolean => task.spec.container_spec.image.endsWith(':500');
  readonly #world: DeployWorld;
  readonly #phase: Millis;
  readonly #periods = new Map<string, TimedPeriod[]>();

  /** `phase`: how long after a full period of the clock the proxies take their samples. */
  constructor(world: DeployWorld, phase: Millis = 0) {
    this.#world = world;
    this.#phase = phase;
    const { clock } = world;
    world.knownUntil = () => clock.now() - ((clock.now() - phase) % SAMPLE_INTERVAL);
    world.answersOf = (id) => (this.#periods.get(id) ?? []).filter(({ until }) => until <= clock.now());
    world.askProxies = (ids) => {
      const latest = (id: string): RequestTally =>
        (this.#periods.get(id) ?? []).slice(-2).map(combineVersions).reduce(addTallies, NO_REQUESTS);
      return Promise.resolve(new Map(ids.map((id) => [id, latest(id)])));
    };
    const visit = (): void => {
      this.#visit();
      clock.after(1_000, visit);
    };
    clock.after(1_000, visit);
  }

  #visit(): void {
    const { clock, store } = this.#world;
    const at = Math.ceil((clock.now() - this.#phase) / SAMPLE_INTERVAL) * SAMPLE_INTERVAL;
    const span = { from: at + this.#phase - SAMPLE_INTERVAL, until: at + this.#phase };
    for (const service of store.view.services.values()) {
      const { id } = service;
      if (getServedRoutes(service).length === 0) continue;
      const serving = [...store.view.tasks.byService(id)].filter(
        (one) => isDesiredToRun(one) && one.status.state === 'running',
      );
      const share = serving.length === 0 ? 1 : serving.filter(this.isBroken).length / serving.length;
      const periods = this.#periods.get(id) ?? [];
      const sum = periods.at(-1)?.at === at ? periods.pop()!.stable : NO_REQUESTS;
      const requests = sum.requests + this.perSecond;
      const errors = sum.errors + this.perSecond * Math.max(share, this.outage);
      periods.push({ at, ...span, stable: { requests, errors, timed: requests, waited: 0 }, canary: NO_REQUESTS });
      this.#periods.set(id, periods.slice(-KEPT));
    }
  }
}
