/**
 * Looks for problems every few seconds, and keeps the incidents.
 *
 * Owns: incidents; the end of silences that have expired. Watches: the cluster's level and its alert delay.
 * Writes: incidents, and a notice for each message. Never: sends anything; writes while nothing changes.
 *
 * It looks by the clock, and not after each change: most rules depend on the time, and a storm of changes must not
 * make it work more.
 */
import type { Millis } from '../../lib/clock.js';
import { newId } from '../../lib/id.js';
import { MONITORING_LEVEL } from '../../model/features/table.js';
import { troublesOf } from '../../model/health/causes.js';
import { keyOf, type Facts } from '../../model/health/problem.js';
import { survey } from '../../model/health/rules.js';
import { timesOf } from '../../model/health/times.js';
import { clusterLevel } from '../features/levels.js';
import { KeyedLoop, type LoopOptions } from '../keyed-loop.js';
import type { StoreChange, StoreEvent, StoreView } from '../store/types.js';
import { decide } from './incidents.js';
import { Sightings } from './sightings.js';

const KEY = 'cluster';
const LOOKS_PER_DELAY = 6;
const PAUSE = { least: 500, most: 5_000 };

export class IncidentLoop extends KeyedLoop<LoopOptions & Pick<Facts, 'useOf'>> {
  readonly name = 'incidents';
  #seen = new Sightings();
  #leadsSince: Millis = 0;

  override start(): void {
    this.#seen = new Sightings();
    this.#leadsSince = this.options.clock.monotonic();
    super.start();
  }
  protected markAll(): void {
    this.mark(KEY);
  }
  protected take({ kind }: StoreEvent): void {
    if (kind === 'cluster') this.mark(KEY);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    if (clusterLevel(store.view) < MONITORING_LEVEL) return;
    const { settle, delay } = timesOf(store.view.cluster());
    const early = this.#leadsSince + settle - clock.monotonic();
    if (early > 0) return this.markAfter(KEY, early);
    this.markAfter(KEY, Math.min(Math.max(delay / LOOKS_PER_DELAY, PAUSE.least), PAUSE.most));
    await store.update((view) => this.#tryToLook(view), { loop: this.name });
  }

  /** A rule that stumbles over a stored object would stop each leader in turn. No alert is worth that. */
  #tryToLook(view: StoreView): StoreChange[] {
    try {
      return this.#look(view);
    } catch (error) {
      this.options.log.error({ loop: this.name, err: error }, 'could not look for problems');
      return [];
    }
  }

  /** Looking twice does no harm, so the store may repeat it. */
  #look(view: StoreView): StoreChange[] {
    const { clock, random, useOf } = this.options;
    const facts = { view, now: clock.now(), times: timesOf(view.cluster()), useOf };
    const found = survey(facts);
    // A service is not well again before its new tasks run.
    const starting = [...found.services.values()]
      .filter(({ slots }) => slots.some(({ state }) => state === 'starting'))
      .map(({ service: { id } }) => keyOf({ kind: 'service', id }, 'tasks'));
    const kept = [...view.incidents.values()].flatMap(({ problems }) => problems);
    this.#seen.note(clock.monotonic(), found.problems, kept, new Set(starting));
    return decide(troublesOf(found, facts), { ...facts, seen: this.#seen, newId: () => newId(random) });
  }
}
