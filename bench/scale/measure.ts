/** Runs one step, and finds what it has cost and what went wrong meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import type { Cluster } from './cluster.js';
import { merged } from './nodes.js';
import type { Reading } from './probe.js';
import type { Step } from './steps.js';
import { Stopwatch, type Mark } from './stopwatch.js';

/** What has happened since the end of the step before, so that nothing falls between two steps. */
export interface Events {
  /** The hosts that took the lead. */
  elected: string[];
  /** Live nodes that were marked down. */
  down: string[];
  deadDown: number;
  twice: string[];
  sessionsBegun: number;
  /** Why sessions and attempts have ended, and how often. */
  endings: Record<string, number>;
  /** At the end, by manager. */
  sessions: Map<string, number>;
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
  #sessionsBegun = 0;

  /** `patience`: the time after which a step has failed. */
  constructor(cluster: Cluster, patience: Millis) {
    this.#cluster = cluster;
    this.#patience = patience;
  }

  async measure(step: Step): Promise<Outcome> {
    const { managers, nodes, probes } = this.#cluster;
    const hosts = (): string[] => [...managers.running, ...nodes.hosts];
    const killedBefore = managers.killed;
    await probes.begin(hosts());
    const over = new AbortController();
    const stopwatch = new Stopwatch(over.signal);
    let failure: string | undefined;
    const attempt = <T>(work: Promise<T>): Promise<T | undefined> =>
      work.catch((error: unknown) => {
        failure ??= messageOf(error);
        return undefined;
      });
    const late = sleep(this.#patience + step.watch, undefined, { signal: over.signal }).then(() => {
      throw new Error(
        `not done after ${Math.round(stopwatch.elapsed / 1000)} s: ${stopwatch.lacking || 'a call hangs'}`,
      );
    });
    const inTime = (work: Promise<void>): Promise<void> => attempt(Promise.race([work, late]));

    await inTime(this.#run(step, stopwatch, over.signal));
    const span = stopwatch.elapsed;
    const readings = await probes.end(hosts(), step.name);
    if (failure === undefined) await inTime(stopwatch.until(() => this.#cluster.lacksStoredTasks(), 1000));
    over.abort();
    const events = await attempt(this.#events([...killedBefore, ...managers.killed]));
    if (failure === undefined) await attempt(managers.findLeader());
    const leader = events?.elected.at(-1) ?? managers.leader;
    return { step: step.name, marks: stopwatch.marks, span, readings, leader, events, failure };
  }

  async #run(step: Step, stopwatch: Stopwatch, signal: AbortSignal): Promise<void> {
    await step.run(this.#cluster, stopwatch, signal);
    await sleep(step.watch, undefined, { signal });
    await stopwatch.until(() => this.#cluster.lacksAnything());
  }

  /** `killed`: the managers that were dead at some time of the step. */
  async #events(killed: readonly string[]): Promise<Events> {
    const { managers, nodes, slots } = this.#cluster;
    const news = await managers.news();
    if (news.some(({ type }) => type === 'gap')) throw new Error('the timeline has a gap, so verdicts may be missing');
    const subjects = (type: string): string[] =>
      news.filter((entry) => entry.type === type).map(({ subject }) => subject?.name ?? '');
    const allDown = subjects('node.down');
    const down = allDown.filter((name) => !nodes.lost.has(name) && !killed.includes(name));
    const before = this.#sessionsBegun;
    this.#sessionsBegun = (await nodes.count()).sessionsBegun;
    return {
      elected: subjects('leader.elected'),
      down,
      deadDown: allDown.length - down.length,
      twice: slots.take((await nodes.ask('runs')).flat(), nodes.lost),
      sessionsBegun: this.#sessionsBegun - before,
      endings: merged(await nodes.ask('endings')),
      sessions: await this.#cluster.sessions(),
    };
  }
}
