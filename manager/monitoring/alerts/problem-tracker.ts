/**
 * For alerting: tracks for how long this leader has seen each problem (a finding of a health rule), and for how long a
 * problem has been gone. Durations use the monotonic clock. A new leader starts over, which can delay an alert but
 * never adds one.
 */
import type { Millis } from '../../../lib/clock.js';
import type { HealthProblem } from '../../../model/health/problem.js';

/** `key` identifies what is wrong with which object. Several rules may report the same key. */
type ProblemRef = Pick<HealthProblem, 'key' | 'rule'>;

/**
 * The time that a service gets to recover from an external cause, such as a node that was down, before its problems are
 * blamed on its last update.
 */
const RECOVERY_GRACE: Millis = 2 * 60_000;

const getProblemId = ({ key, rule }: ProblemRef): string => `${key}/${rule.code}`;

export class ProblemTracker {
  /**
   * By problem id. `at`: when this leader first saw it, in monotonic time. `since`: the wall-clock time at which it
   * began.
   */
  #firstSeen = new Map<string, { at: Millis; since: Millis }>();
  #lastSeen = new Map<string, Millis>();
  readonly #externalCauseSeenAt = new Map<string, Millis>();
  #recoveringKeys: ReadonlySet<string> = new Set();
  #now: Millis = 0;
  #countsFrom: Millis = 0;

  reset(): void {
    this.record(0, [], [], new Set());
    this.#externalCauseSeenAt.clear();
  }
  /** No duration is counted from before `time`, so durations are negative until then. */
  countFrom(time: Millis): void {
    this.#countsFrom = time;
  }

  /**
   * Records the problems of one check. `incidentKeys`: the keys of the problems in open incidents (stored groups of
   * problems that were alerted). `recoveringKeys`: the keys of problems that are not found now, but whose service has
   * not recovered yet.
   */
  record(
    now: Millis,
    problems: readonly HealthProblem[],
    incidentKeys: readonly string[],
    recoveringKeys: ReadonlySet<string>,
  ): void {
    this.#now = now;
    this.#recoveringKeys = recoveringKeys;
    this.#firstSeen = new Map(
      problems.map((problem) => {
        const problemId = getProblemId(problem);
        return [problemId, { at: this.#firstSeen.get(problemId)?.at ?? now, since: problem.since }];
      }),
    );
    this.#lastSeen = new Map([
      ...incidentKeys.map((key) => [key, recoveringKeys.has(key) ? now : (this.#lastSeen.get(key) ?? now)] as const),
      ...problems.map(({ key }) => [key, now] as const),
    ]);
  }
  /**
   * Records the services whose problems currently have an external cause, which explains them. Each item of `changes`
   * identifies the last update of such a service. For the next RECOVERY_GRACE, that update is not blamed for problems.
   * Must be called after `record`.
   */
  recordExplained(changes: readonly string[]): void {
    for (const change of changes) this.#externalCauseSeenAt.set(change, this.#now);
    for (const [change, at] of this.#externalCauseSeenAt)
      if (this.#now - at > RECOVERY_GRACE) this.#externalCauseSeenAt.delete(change);
  }
  /** Returns for how long the problem has been seen without a break. */
  getActiveDuration(problem: HealthProblem): Millis {
    return this.#getDurationSince(this.#firstSeen.get(getProblemId(problem))?.at);
  }
  getAbsentDuration(key: string): Millis {
    return this.#getDurationSince(this.#lastSeen.get(key));
  }
  /** Whether the problem is no longer found, but its service has not recovered yet. */
  isUnsettled(key: string): boolean {
    return this.#recoveringKeys.has(key);
  }
  /**
   * Returns when the problem began, according to its first sighting. The store does not record when, for example, a
   * disk became full.
   */
  readonly findSince = (problem: ProblemRef): Millis | undefined => this.#firstSeen.get(getProblemId(problem))?.since;
  /** Whether `recordExplained` has recently received this update, so that it must not be blamed. */
  readonly wasExplained = (change: string): boolean => this.#externalCauseSeenAt.has(change);

  #getDurationSince(time = this.#now): Millis {
    return this.#now - Math.max(time, this.#countsFrom);
  }
}
