/**
 * For how long this leader has seen each problem, and for how long it has not. Times are monotonic. A new leader begins
 * again, which delays a message and never adds one.
 */
import type { Millis } from '../../lib/clock.js';
import type { Problem } from '../../model/health/problem.js';

const nameOf = ({ key, rule }: Problem): string => `${key}/${rule.code}`;

export class Sightings {
  #first = new Map<string, Millis>();
  #last = new Map<string, Millis>();
  #now: Millis = 0;

  /** `kept`: the keys of the problems in open incidents. `unsettled`: those that are gone, but not over. */
  note(now: Millis, problems: readonly Problem[], kept: readonly string[], unsettled: ReadonlySet<string>): void {
    this.#now = now;
    this.#first = new Map(problems.map((problem) => [nameOf(problem), this.#first.get(nameOf(problem)) ?? now]));
    this.#last = new Map([
      ...kept.map((key) => [key, unsettled.has(key) ? now : (this.#last.get(key) ?? now)] as const),
      ...problems.map(({ key }) => [key, now] as const),
    ]);
  }
  /** Without a break. */
  presentFor(problem: Problem): Millis {
    return this.#now - (this.#first.get(nameOf(problem)) ?? this.#now);
  }
  goneFor(key: string): Millis {
    return this.#now - (this.#last.get(key) ?? this.#now);
  }
}
