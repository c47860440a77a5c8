import { isWanted } from '../../model/task/state.js';
import { addTallies, bothSides, NO_REQUESTS, type Period, type Tally } from '../../model/usage/requests.js';
import { SAMPLE_EVERY } from '../../model/usage/use.js';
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
  readonly #periods = new Map<string, Period[]>();

  constructor(world: DeployWorld) {
    this.#world = world;
    const { clock } = world;
    world.requestsOf = (id) => (this.#periods.get(id) ?? []).filter(({ at }) => at <= clock.now());
    world.askProxies = (ids) => {
      const latest = (id: string): Tally =>
        (this.#periods.get(id) ?? []).slice(-2).map(bothSides).reduce(addTallies, NO_REQUESTS);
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
    const at = Math.ceil(clock.now() / SAMPLE_EVERY) * SAMPLE_EVERY;
    for (const { id, spec } of store.view.services.values()) {
      if (spec.routes.length === 0) continue;
      const serving = [...store.view.tasks.byService(id)].filter(
        (one) => isWanted(one) && one.status.state === 'running',
      );
      const share = serving.length === 0 ? 1 : serving.filter(this.isBroken).length / serving.length;
      const periods = this.#periods.get(id) ?? [];
      const sum = periods.at(-1)?.at === at ? periods.pop()!.stable : NO_REQUESTS;
      const requests = sum.requests + this.perSecond;
      const errors = sum.errors + this.perSecond * Math.max(share, this.outage);
      periods.push({ at, stable: { requests, errors, timed: requests, waited: 0 }, canary: NO_REQUESTS });
      this.#periods.set(id, periods.slice(-KEPT));
    }
  }
}
