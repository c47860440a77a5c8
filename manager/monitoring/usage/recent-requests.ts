/**
 * The counts of the requests that the proxies of all nodes have served in the last minutes, in the leader's memory.
 * Stable tasks and canaries are counted separately.
 *
 * Owns: each routed service's sums for each sampling period, and its counters.
 * Writes: nothing.
 * Never: accepts counts from a node without a proxy; holds the errors of earlier canaries against the current ones.
 */
import { parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { runsProxy } from '../../../model/route/settings.js';
import { JUDGED_SPAN } from '../../../model/service/canary-verdict.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import {
  addSides,
  NO_SIDES,
  scaled,
  sumOfSides,
  tallyOf,
  type Period,
  type RouteAnswers,
  type Sides,
  type Span,
  type TimedPeriod,
} from '../../../model/usage/requests.js';
import { SAMPLE_EVERY, SAMPLES_KEPT, SAMPLES_RETURN } from '../../../model/usage/use.js';
import type { RequestSample } from '../../../proto/gen/swarm/v1/RequestSample.js';
import type { Service } from '../../../proto/types.js';
import type { CanaryAnswers } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/types.js';
import { Periods } from './periods.js';

/** Enough for the health rules, and for the minutes that a new leader reports. */
const WINDOW: Millis = 6 * 60_000;
/** The time from a request to the arrival of the sample that counts it. */
const ON_THE_WAY: Millis = 1.5 * SAMPLE_EVERY;

interface Track {
  periods: Periods;
  /** The totals since this manager became the leader. */
  total: Sides;
  /** For the canary update that began at `began`: the samples in which both versions could get requests. */
  trial?: { began: string; periods: Periods };
}

/** When a sample was measured, and the number of its period. */
interface Stamp {
  at: Millis;
  slot: number;
}

export class RecentRequests implements CanaryAnswers, RouteAnswers {
  readonly #view: StoreView;
  readonly #clock: Clock;
  /** By the service's id. */
  readonly #tracks = new Map<string, Track>();
  /** When each node with a proxy has taken its last sample. */
  readonly #heard = new Map<string, Millis>();
  /** When this manager became the leader, by the monotonic clock. */
  #leadsSince: Millis = 0;

  constructor(view: StoreView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  /** Called when a term of the leader begins or ends. */
  reset(): void {
    this.#tracks.clear();
    this.#heard.clear();
    this.#leadsSince = this.#clock.monotonic();
  }

  /** Must be called once for each sample of a node. */
  take(nodeId: string, stamp: Stamp, samples: readonly RequestSample[]): void {
    const node = this.#view.nodes.get(nodeId);
    if (!node || !runsProxy(node)) return;
    this.#heard.set(nodeId, stamp.at);
    for (const [id, own] of groupBy(samples, ({ service_id }) => service_id)) {
      const service = this.#view.services.get(id);
      if (service && servedRoutes(service).length > 0) this.#add(service, stamp, own);
    }
  }

  /** Returns a service's periods of the last minutes, oldest first. The last two may still lack some nodes. */
  ofService(serviceId: string): TimedPeriod[] {
    return this.#tracks.get(serviceId)?.periods.between(this.#clock.now() - WINDOW, Infinity) ?? [];
  }
  /** Returns the periods of each service that has some in this time. */
  *between(from: Millis, until: Millis): Iterable<[serviceId: string, Period[]]> {
    for (const [id, { periods }] of this.#tracks) {
      const found = periods.between(from, until);
      if (found.length > 0) yield [id, found];
    }
  }
  /** Returns the totals since this manager became the leader. Undefined: no proxy has reported the service. */
  totalOf(serviceId: string): Sides | undefined {
    return this.#tracks.get(serviceId)?.total;
  }

  ofTrial({ id, update_status: status }: Service): Period[] {
    const trial = this.#tracks.get(id)?.trial;
    if (!trial || trial.began !== status?.started_at) return [];
    return trial.periods.between(this.#clock.now() - JUDGED_SPAN, Infinity);
  }
  knownUntil(): Millis {
    if (this.#leadsFor() < SAMPLES_RETURN) return -Infinity;
    const now = this.#clock.now();
    const slowest = this.#heard.size > 0 ? Math.min(now, ...this.#heard.values()) : -Infinity;
    return Math.max(slowest, now - ON_THE_WAY);
  }

  forgetOld(): void {
    const now = this.#clock.now();
    for (const [id, at] of this.#heard) if (now - at > SAMPLES_RETURN) this.#heard.delete(id);
    for (const [id, track] of this.#tracks) {
      const service = this.#view.services.get(id);
      track.periods.keepNear(now, WINDOW);
      track.trial?.periods.keepNear(now, JUDGED_SPAN);
      if (!service || track.periods.isEmpty) this.#tracks.delete(id);
      else if (!awaitsPromotion(service)) delete track.trial;
    }
  }

  #add(service: Service, { at, slot }: Stamp, samples: readonly RequestSample[]): void {
    const track = this.#tracks.get(service.id) ?? { periods: new Periods(), total: NO_SIDES };
    this.#tracks.set(service.id, track);
    const sides = sumOfSides(samples.map((one) => ({ ...NO_SIDES, [one.canary ? 'canary' : 'stable']: tallyOf(one) })));
    const span = { from: at - 1000 * samples.reduce((most, { seconds }) => Math.max(most, seconds), 0), until: at };
    spread(track.periods, slot, span, sides);
    // Agents resend recent samples to a new leader, and the previous leader has already counted those.
    if (this.#clock.now() - at <= this.#leadsFor()) track.total = addSides(track.total, sides);

    const began = service.update_status?.started_at ?? '';
    const isOfTrial = awaitsPromotion(service) && span.from >= parseTime(began);
    if (!isOfTrial || !samples.some(({ canary }) => canary)) return;
    if (track.trial?.began !== began) track.trial = { began, periods: new Periods() };
    track.trial.periods.add(slot, sides, span);
  }

  #leadsFor(): Millis {
    return this.#clock.monotonic() - this.#leadsSince;
  }
}

/**
 * Spreads a sample over all periods that it covers. A node that has missed a measurement reports several periods at
 * once, which must not look like a peak.
 */
function spread(periods: Periods, slot: number, span: Span, { stable, canary }: Sides): void {
  const count = Math.max(1, Math.round((span.until - span.from) / SAMPLE_EVERY));
  const part = { stable: scaled(stable, 1 / count), canary: scaled(canary, 1 / count) };
  for (let back = 0; back < Math.min(count, SAMPLES_KEPT / SAMPLE_EVERY); back++) periods.add(slot - back, part, span);
}
