/**
 * Counts, in the leader's memory, the HTTP requests that the reverse proxies of all nodes have served in the last
 * minutes. Each node reports one sample for each sampling period. Canaries are counted separately from the stable
 * tasks; a "tally" has the counts of one of these two versions.
 *
 * Owns: each routed service's sums for each sampling period, and its counters.
 * Writes: nothing.
 * Never: accepts counts from a node without a proxy; counts the errors of earlier canaries for the current ones.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { parseTime } from '../../../lib/clock.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { runsProxy } from '../../../model/route/settings.js';
import { EVALUATION_WINDOW } from '../../../model/service/canary-verdict.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import {
  addByVersion,
  combineVersions,
  NO_TALLIES,
  scaleTally,
  sumByVersion,
  toRequestTally,
  type RequestPeriod,
  type RequestTimeSpan,
  type RouteResponseStats,
  type TalliesByVersion,
  type TimedPeriod,
} from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL, SAMPLE_RESEND_TIME, SAMPLE_RETENTION } from '../../../model/usage/use.js';
import type { RequestSample } from '../../../proto/gen/swarm/v1/RequestSample.js';
import type { Service } from '../../../proto/types.js';
import type { CanaryRequestStats } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/types.js';

/**
 * How long the counts are kept. That is enough for the checks behind `swarm status`, and for the minutes that a new
 * leader reports.
 */
const WINDOW: Millis = 6 * 60_000;
/** The time from a request to the arrival of the sample that counts it. */
const SAMPLE_LATENCY: Millis = 1.5 * SAMPLE_INTERVAL;

interface ServiceRequests {
  periods: RequestPeriods;
  /** The totals since this manager became the leader. */
  total: TalliesByVersion;
  /**
   * The samples of the canary update that started at `began`, from the time in which both versions could get requests.
   */
  canaryTrial?: { began: string; periods: RequestPeriods };
}

/** When a sample was measured. `slot` is the number of its sampling period, and unrelated to a task's slot. */
interface SampleTime {
  at: Millis;
  slot: number;
}

export class RecentRequests implements CanaryRequestStats, RouteResponseStats {
  readonly #view: StoreView;
  readonly #clock: Clock;
  /** By the service's id. */
  readonly #services = new Map<string, ServiceRequests>();
  /** When each node with a proxy has taken its last sample. */
  readonly #lastSampleAt = new Map<string, Millis>();
  /** When this manager became the leader, by the monotonic clock. */
  #leaderSince: Millis = 0;

  constructor(view: StoreView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  /** Called when a term of the leader begins or ends. */
  reset(): void {
    this.#services.clear();
    this.#lastSampleAt.clear();
    this.#leaderSince = this.#clock.monotonic();
  }

  /** Must be called once for each sample of a node. */
  addSamples(nodeId: string, time: SampleTime, samples: readonly RequestSample[]): void {
    const node = this.#view.nodes.get(nodeId);
    if (!node || !runsProxy(node)) return;
    this.#lastSampleAt.set(nodeId, time.at);
    for (const [id, serviceSamples] of Map.groupBy(samples, ({ service_id }) => service_id)) {
      const service = this.#view.services.get(id);
      if (service && getServedRoutes(service).length > 0) this.#add(service, time, serviceSamples);
    }
  }

  /** Returns a service's periods of the last minutes, oldest first. The last two may still lack some nodes. */
  listPeriods(serviceId: string): TimedPeriod[] {
    return this.#services.get(serviceId)?.periods.listBetween(this.#clock.now() - WINDOW, Infinity) ?? [];
  }
  /** Returns the periods of each service that has some in this time. */
  *listBetween(from: Millis, until: Millis): Iterable<[serviceId: string, RequestPeriod[]]> {
    for (const [id, { periods }] of this.#services) {
      const periodsInRange = periods.listBetween(from, until);
      if (periodsInRange.length > 0) yield [id, periodsInRange];
    }
  }
  /** Returns the totals since this manager became the leader. Undefined: no proxy has reported the service. */
  findTotal(serviceId: string): TalliesByVersion | undefined {
    return this.#services.get(serviceId)?.total;
  }

  /**
   * Returns the recent periods of the service's current canary update, in which the canaries are compared with the
   * stable tasks.
   */
  getPeriodsSinceUpdate({ id, update_status: status }: Service): RequestPeriod[] {
    const trial = this.#services.get(id)?.canaryTrial;
    if (!trial || trial.began !== status?.started_at) return [];
    return trial.periods.listBetween(this.#clock.now() - EVALUATION_WINDOW, Infinity);
  }
  /**
   * Returns the time up to which the samples of all proxies should have arrived. -Infinity while agents are still
   * resending their samples to this new leader.
   */
  getCompleteUntil(): Millis {
    if (this.#getTimeAsLeader() < SAMPLE_RESEND_TIME) return -Infinity;
    const now = this.#clock.now();
    const slowest = this.#lastSampleAt.size > 0 ? Math.min(now, ...this.#lastSampleAt.values()) : -Infinity;
    return Math.max(slowest, now - SAMPLE_LATENCY);
  }

  prune(): void {
    const now = this.#clock.now();
    for (const [id, at] of this.#lastSampleAt) if (now - at > SAMPLE_RESEND_TIME) this.#lastSampleAt.delete(id);
    for (const [id, entry] of this.#services) {
      const service = this.#view.services.get(id);
      entry.periods.prune(now, WINDOW);
      entry.canaryTrial?.periods.prune(now, EVALUATION_WINDOW);
      if (!service || entry.periods.isEmpty) this.#services.delete(id);
      else if (!isAwaitingPromotion(service)) delete entry.canaryTrial;
    }
  }

  #add(service: Service, { at, slot: periodNumber }: SampleTime, samples: readonly RequestSample[]): void {
    const entry = this.#services.getOrInsertComputed(service.id, () => ({
      periods: new RequestPeriods(),
      total: NO_TALLIES,
    }));
    const tallies = sumByVersion(
      samples.map((sample) => ({ ...NO_TALLIES, [sample.canary ? 'canary' : 'stable']: toRequestTally(sample) })),
    );
    const span = { from: at - 1000 * samples.reduce((most, { seconds }) => Math.max(most, seconds), 0), until: at };
    spreadOverPeriods(entry.periods, periodNumber, span, tallies);
    // Only samples from this leader's term add to the totals. Agents resend recent samples to a new leader, and the
    // previous leader has already counted those.
    if (this.#clock.now() - at <= this.#getTimeAsLeader()) entry.total = addByVersion(entry.total, tallies);

    const began = service.update_status?.started_at ?? '';
    const isDuringTrial = isAwaitingPromotion(service) && span.from >= parseTime(began);
    if (!isDuringTrial || !samples.some(({ canary }) => canary)) return;
    if (entry.canaryTrial?.began !== began) entry.canaryTrial = { began, periods: new RequestPeriods() };
    entry.canaryTrial.periods.add(periodNumber, tallies, span);
  }

  #getTimeAsLeader(): Millis {
    return this.#clock.monotonic() - this.#leaderSince;
  }
}

/**
 * Spreads a sample over all periods that it covers. A node that has missed a measurement reports several periods at
 * once, which must not look like a peak.
 */
function spreadOverPeriods(
  periods: RequestPeriods,
  periodNumber: number,
  span: RequestTimeSpan,
  { stable, canary }: TalliesByVersion,
): void {
  const count = Math.max(1, Math.round((span.until - span.from) / SAMPLE_INTERVAL));
  const part = { stable: scaleTally(stable, 1 / count), canary: scaleTally(canary, 1 / count) };
  for (let periodsBack = 0; periodsBack < Math.min(count, SAMPLE_RETENTION / SAMPLE_INTERVAL); periodsBack++)
    periods.add(periodNumber - periodsBack, part, span);
}

/**
 * The request counts of one service, summed over the nodes for each sampling period. Stable tasks and canaries are
 * counted separately. Samples may arrive in any order.
 */
class RequestPeriods {
  /** By the period's number, counted from the Unix epoch. */
  readonly #sums = new Map<number, TalliesByVersion & RequestTimeSpan>();

  get isEmpty(): boolean {
    return this.#sums.size === 0;
  }

  add(periodNumber: number, tallies: TalliesByVersion, span: RequestTimeSpan): void {
    const sum = this.#sums.get(periodNumber);
    // A node without requests does not widen `span`, the time that the counts cover.
    if (!sum || combineVersions(sum).requests === 0) this.#sums.set(periodNumber, { ...tallies, ...span });
    else if (combineVersions(tallies).requests > 0)
      this.#sums.set(periodNumber, { ...addByVersion(sum, tallies), ...unionSpans(sum, span) });
  }

  /** Oldest first. */
  listBetween(from: Millis, until: Millis): TimedPeriod[] {
    const periods: TimedPeriod[] = [];
    for (const [periodNumber, sum] of this.#sums) {
      const at = periodNumber * SAMPLE_INTERVAL;
      if (at >= from && at < until) periods.push({ at, ...sum });
    }
    return periods.sort((a, b) => a.at - b.at);
  }

  /** Forgets what is further from `now` than `span`, also in the future: the clock may have been set back. */
  prune(now: Millis, span: Millis): void {
    for (const periodNumber of this.#sums.keys())
      if (Math.abs(periodNumber * SAMPLE_INTERVAL - now) > span) this.#sums.delete(periodNumber);
  }
}

const unionSpans = (a: RequestTimeSpan, b: RequestTimeSpan): RequestTimeSpan => ({
  from: Math.min(a.from, b.from),
  until: Math.max(a.until, b.until),
});
