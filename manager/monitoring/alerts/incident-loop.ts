/**
 * The leader's loop that checks for problems every few seconds, and maintains the incidents. An incident groups the
 * lasting problems of one cause; a notice is a stored message for the alert channels.
 *
 * Owns: incidents; the removal of expired silences.
 * Watches: the cluster's feature level and its alert delay.
 * Writes: incidents, and a notice for each message.
 * Never: sends anything; writes while nothing changes.
 *
 * It runs on a timer, not after each change: most rules depend on the time, and a storm of changes must not add to its
 * work.
 */
import type { Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { inSlices, type Steps } from '../../../lib/slices.js';
import { MONITORING_LEVEL } from '../../../model/features/table.js';
import { isExplained } from '../../../model/health/blame.js';
import { trace, troublesOf, type Traced } from '../../../model/health/causes.js';
import { changeKeyOf } from '../../../model/health/occasions.js';
import { keyOf, type Facts } from '../../../model/health/problem.js';
import { survey } from '../../../model/health/rules.js';
import { timesOf } from '../../../model/health/times.js';
import { isTransient, KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { explainUnmovable } from '../../rules/placement/move-obstacles.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { decide } from './incidents.js';
import type { Sightings } from './sightings.js';

const KEY = 'cluster';
const LOOKS_PER_DELAY = 6;
const PAUSE = { least: 500, most: 5_000 };

export class IncidentLoop extends KeyedLoop<LoopOptions & Pick<Facts, 'measured'> & { seen: Sightings }> {
  readonly name = 'incidents';
  #leadsSince: Millis = 0;

  override start(): void {
    this.#leadsSince = this.options.clock.monotonic();
    super.start();
  }
  override async stop(): Promise<void> {
    await super.stop();
    this.options.seen.forget();
  }
  protected enqueueAll(): void {
    this.enqueue(KEY);
  }
  protected readonly watches: Watches = { cluster: () => this.enqueue(KEY) };

  protected async reconcile(): Promise<void> {
    const { store, clock, measured, seen } = this.options;
    if (clusterLevel(store.view) < MONITORING_LEVEL) return;
    const times = timesOf(store.view.cluster());
    const { settle, delay } = times;
    const early = this.#leadsSince + settle - clock.monotonic();
    // Until a new leader has settled, it only checks whether open incidents have ended.
    if (early > 0 && store.view.incidents.size === 0) return this.enqueueAfter(KEY, early);
    seen.countFrom(this.#leadsSince + settle);
    this.enqueueAfter(KEY, Math.min(Math.max(delay / LOOKS_PER_DELAY, PAUSE.least), PAUSE.most));
    const { sinceOf, wasExplained } = seen;
    const facts: Facts = {
      ...{ view: store.view, now: clock.now(), times, measured, sinceOf, wasExplained },
      explainUnmovable: (volume) => explainUnmovable({ view: store.view, now: clock.now() }, volume),
    };
    try {
      const traced = await inSlices(this.#look(facts), clock);
      await store.update((view) => this.#decide(traced, { ...facts, view }));
    } catch (error) {
      if (error instanceof SwarmError && isTransient(error)) throw error;
      // A rule that throws on a stored object would otherwise crash each leader in turn. No alert is worth that.
      this.options.log.error({ loop: this.name, err: error }, 'could not look for problems');
    }
  }

  *#look(facts: Facts): Steps<Traced[]> {
    const found = yield* survey(facts);
    // A service has not recovered until its new tasks run.
    const starting = [...found.services.values()]
      .filter(({ slots }) => slots.some(({ state }) => state === 'starting'))
      .map(({ service: { id } }) => keyOf({ kind: 'service', id }, 'tasks'));
    const kept = [...facts.view.incidents.values()].flatMap(({ problems }) => problems);
    this.options.seen.note(this.options.clock.monotonic(), found.problems, kept, new Set(starting));
    const traced = yield* trace(found, facts);
    this.options.seen.noteExplained(traced.filter(isExplained).map(({ subject }) => changeKeyOf(subject, facts)));
    return traced;
  }

  #decide(traced: readonly Traced[], facts: Facts & { view: StoreView }): StoreChange[] {
    const { random, seen } = this.options;
    return decide(troublesOf(traced, facts), { ...facts, seen, newId: () => newId(random) });
  }
}
