/** Runs one step, and finds what it has cost and what went wrong meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { FleetState } from '../../e2e/fleet/orders.js';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { TimelineEntry } from '../../model/timeline/types.js';
import type { Cluster } from './cluster.js';
import { limitManagers, type ProcessorLimit } from './limit.js';
import { merged, sum } from './nodes.js';
import type { Reading } from './probe.js';
import type { Step } from './steps.js';
import { Stopwatch, type Mark } from './stopwatch.js';

/** The harm to live nodes and their tasks within some time. */
export interface Harm {
  /** Live nodes that were marked down. */
  down: string[];
  twice: string[];
  /** Sessions that ended although their node and their manager ran. NaN: the fleet does not count them. */
  sessionsLost: number;
}

/** The two parts of a step with a processor limit. */
export interface LimitPhases {
  liftedAfter: Millis;
  /** False: the limit's time was over first. */
  hasRecovered: boolean;
  /** The nodes with a session when it was lifted. */
  sessions: number;
  during: Harm;
  after: Harm;
}

/** The moment at which a processor limit was lifted. */
interface LimitEnd {
  at: Millis;
  hasRecovered: boolean;
  fleet: FleetState;
}

/** What has happened since the end of the step before, so that nothing falls between two steps. */
export interface Events extends Harm {
  /** The hosts that took the lead. */
  elected: string[];
  /** For each dead node that was marked down: when, from the start of the step. */
  deadDown: Millis[];
  sessionsBegun: number;
  /** Why sessions and attempts have ended, and how often. */
  endings: Record<string, number>;
  /** At the end, by manager. */
  sessions: Map<string, number>;
  phases: LimitPhases | undefined;
}

export interface Outcome {
  step: string;
  marks: Mark[];
  /** The time that the readings cover: the step, and the watch after it. */
  span: Millis;
  readings: Map<string, Reading>;
  leader: string;
  /** Undefined: the cluster could not be asked. */
  events: Events | undefined;
  /** Why the step did not reach its end. The case ends with it. */
  failure: string | undefined;
}

export const isFaulty = ({ failure, events }: Outcome): boolean =>
  failure !== undefined || !events || events.down.length > 0 || events.twice.length > 0;

export class Meter {
  readonly #cluster: Cluster;
  readonly #patience: Millis;
  readonly #limit: ProcessorLimit | undefined;
  /** At the end of the step before. */
  #fleet: FleetState | undefined;

  /** `patience`: the time after which a step has failed, not counting that of `limit`. */
  constructor(cluster: Cluster, patience: Millis, limit?: ProcessorLimit) {
    this.#cluster = cluster;
    this.#patience = patience;
    this.#limit = limit;
  }

  async measure(step: Step): Promise<Outcome> {
    const { managers, nodes, probes } = this.#cluster;
    const hosts = (): string[] => [...managers.running, ...nodes.hosts];
    const killedBefore = managers.killed;
    await probes.begin(hosts());
    const limit = step.isLimited ? this.#limit : undefined;
    const began = Date.now();
    const over = new AbortController();
    const stopwatch = new Stopwatch(over.signal);
    let failure: string | undefined;
    const attempt = <T>(work: Promise<T>): Promise<T | undefined> =>
      work.catch((error: unknown) => {
        failure ??= getErrorMessage(error);
        return undefined;
      });
    const late = sleep(this.#patience + step.watch + (limit?.duration ?? 0), undefined, { signal: over.signal }).then(
      () => {
        throw new Error(
          `not done after ${Math.round(stopwatch.elapsed / 1000)} s: ${stopwatch.lacking || 'a call hangs'}`,
        );
      },
    );
    const inTime = (work: Promise<void>): Promise<void> => attempt(Promise.race([work, late]));

    if (limit) limitManagers(this.#cluster, limit.cores);
    const run = inTime(this.#run(step, stopwatch, over.signal));
    const limitEnd =
      limit &&
      (await attempt(
        this.#liftLimit(
          limit,
          run.then(() => failure === undefined),
        ),
      ));
    await run;
    const span = stopwatch.elapsed;
    const readings = await probes.end(hosts(), step.name);
    if (failure === undefined) await inTime(stopwatch.until(() => this.#cluster.lacksStoredTasks(), 1000));
    over.abort();
    const events = await attempt(this.#events([...killedBefore, ...managers.killed], began, limitEnd));
    if (failure === undefined) await attempt(managers.findLeader());
    const leader = events?.elected.at(-1) ?? managers.leader;
    return { step: step.name, marks: stopwatch.marks, span, readings, leader, events, failure };
  }

  async #run(step: Step, stopwatch: Stopwatch, signal: AbortSignal): Promise<void> {
    await step.run(this.#cluster, stopwatch, signal);
    await sleep(step.watch, undefined, { signal });
    await stopwatch.until(() => this.#cluster.lacksAnything());
    await stopwatch.until(() => this.#cluster.lacksEvictions(), 1000);
  }

  /** Lifts the limit when its time is over, or the step. `succeeded`: resolves at the end of the step. */
  async #liftLimit({ duration }: ProcessorLimit, succeeded: Promise<boolean>): Promise<LimitEnd> {
    const hasRecovered = await Promise.race([succeeded, sleep(duration, false, { ref: false })]);
    limitManagers(this.#cluster, undefined);
    return { at: Date.now(), hasRecovered, fleet: await this.#cluster.nodes.count() };
  }

  /** `killed`: the managers that were dead at some time of the step. */
  async #events(killed: readonly string[], began: Millis, limitEnd: LimitEnd | undefined): Promise<Events> {
    const { managers, nodes, slots } = this.#cluster;
    const news = await managers.news();
    if (news.some(({ type }) => type === 'gap')) throw new Error('the timeline has a gap, so verdicts may be missing');
    const getName = ({ subject }: TimelineEntry): string => subject?.name ?? '';
    const isDead = (entry: TimelineEntry): boolean => nodes.lost.has(getName(entry)) || killed.includes(getName(entry));
    const allDown = news.filter(({ type }) => type === 'node.down');
    const runs = (await nodes.ask('runs')).flat();
    const [before, fleet] = [this.#fleet, await nodes.count()];
    this.#fleet = fleet;

    /** Periods must be asked for in their order, and only once, since `slots` follows the runs. */
    const findHarm = (isWithin: (at: Millis) => boolean, first: FleetState | undefined, last: FleetState): Harm => ({
      down: allDown.filter((entry) => !isDead(entry) && isWithin(Date.parse(entry.time))).map(getName),
      twice: slots.take(
        runs.filter(({ at }) => isWithin(at)),
        nodes.lost,
      ),
      sessionsLost: this.#countLostSessions(first, last),
    });
    const phases = limitEnd && {
      liftedAfter: limitEnd.at - began,
      hasRecovered: limitEnd.hasRecovered,
      sessions: sum(this.#cluster.groupByManager(limitEnd.fleet.sessionsAt).values()),
      during: findHarm((at) => at <= limitEnd.at, before, limitEnd.fleet),
      after: findHarm((at) => at > limitEnd.at, limitEnd.fleet, fleet),
    };
    const parts = phases ? [phases.during, phases.after] : [findHarm(() => true, before, fleet)];
    return {
      elected: news.filter(({ type }) => type === 'leader.elected').map(getName),
      down: parts.flatMap(({ down }) => down),
      twice: parts.flatMap(({ twice }) => twice),
      sessionsLost: sum(parts.map(({ sessionsLost }) => sessionsLost)),
      deadDown: allDown.filter(isDead).map(({ time }) => Date.parse(time) - began),
      sessionsBegun: fleet.sessionsBegun - (before?.sessionsBegun ?? 0),
      endings: merged(await nodes.ask('endings')),
      sessions: this.#cluster.groupByManager(fleet.sessionsAt),
      phases,
    };
  }

  #countLostSessions(first: FleetState | undefined, last: FleetState): number {
    if (!last.sessionsEndedAt) return NaN;
    const count = (state: FleetState | undefined): number =>
      sum(this.#cluster.groupByManager(state?.sessionsEndedAt ?? {}).values());
    return count(last) - count(first);
  }
}
