/**
 * Tracks for how long this leader has seen each problem, and for how long a problem has been gone. Durations use the
 * monotonic clock. A new leader starts over, which can delay an alert but never adds one.
 */
import type { Millis } from '../../../lib/clock.js';
import type { Problem } from '../../../model/health/problem.js';

type Named = Pick<Problem, 'key' | 'rule'>;

/** The time that a service gets to recover from an external cause, before its last change is blamed. */
const AFTERMATH: Millis = 2 * 60_000;

const nameOf = ({ key, rule }: Named): string => `${key}/${rule.code}`;

export class Sightings {
  #first = new Map<string, { at: Millis; since: Millis }>();
  #last = new Map<string, Millis>();
  readonly #explainedAt = new Map<string, Millis>();
  #unsettled: ReadonlySet<string> = new Set();
  #now: Millis = 0;
  #countsFrom: Millis = 0;

  forget(): void {
    this.note(0, [], [], new Set());
    this.#explainedAt.clear();
  }
  /** No duration is counted from before `time`, so durations are negative until then. */
  countFrom(time: Millis): void {
    this.#countsFrom = time;
  }

  /**
   * Records the problems of one check. `incidentKeys`: the keys of the problems in open incidents. `unsettled`: the
   * keys of problems that are not found now, but whose service has not recovered yet.
   */
  note(now: Millis, problems: readonly Problem[], kept: readonly string[], unsettled: ReadonlySet<string>): void {
    this.#now = now;
    this.#unsettled = unsettled;
    this.#first = new Map(
      problems.map((problem) => {
        const name = nameOf(problem);
        return [name, { at: this.#first.get(name)?.at ?? now, since: problem.since }];
      }),
    );
    this.#last = new Map([
      ...kept.map((key) => [key, unsettled.has(key) ? now : (this.#last.get(key) ?? now)] as const),
      ...problems.map(({ key }) => [key, now] as const),
    ]);
  }
  /** Records the changes of services whose problems have an external cause. Must be called after `record`. */
  noteExplained(changes: readonly string[]): void {
    for (const change of changes) this.#explainedAt.set(change, this.#now);
    for (const [change, at] of this.#explainedAt) if (this.#now - at > AFTERMATH) this.#explainedAt.delete(change);
  }
  /** Returns for how long the problem has been seen without a break. */
  presentFor(problem: Problem): Millis {
    return this.#spanFrom(this.#first.get(nameOf(problem))?.at);
  }
  goneFor(key: string): Millis {
    return this.#spanFrom(this.#last.get(key));
  }
  isUnsettled(key: string): boolean {
    return this.#unsettled.has(key);
  }
  /**
   * Returns when the problem began, according to its first sighting. The store does not record when, for example, a
   * disk became full.
   */
  readonly sinceOf = (problem: Named): Millis | undefined => this.#first.get(nameOf(problem))?.since;
  readonly wasExplained = (change: string): boolean => this.#explainedAt.has(change);

  #spanFrom(time = this.#now): Millis {
    return this.#now - Math.max(time, this.#countsFrom);
  }
}
