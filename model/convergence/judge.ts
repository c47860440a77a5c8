/**
 * Tracks the convergence of services during one wait, and decides when the wait is over. CLI commands use it, and so
 * does the leader when it carries out a deploy.
 */
import type { Clock, Millis, Nanos } from '../../lib/clock.js';
import { formatDuration } from '../../lib/units.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { adviseForcedUpdate, explainMemberWait, findMemberWait } from '../disruption/member-wait.js';
import { hasVersion } from '../revision/stack-history.js';
import { awaitedBy } from './awaited.js';
import { failLooping } from './blocked.js';
import { assess, slotErrors } from './converge.js';
import { assessSchedule } from './job.js';
import type { Observed, Verdict } from './observed.js';
import { PathWaits } from './path-waits.js';
import { watchPauseOf } from './pause.js';
import { Probation } from './probation.js';
import { assessStart } from './start.js';
import { Steadiness } from './steadiness.js';
import { hindrances } from './words.js';

export interface Case {
  serviceIds: readonly string[];
  /** A rollback was requested, so its completion is a success. */
  rollback?: boolean;
  /**
   * For a deploy: the deployed specifications. A rollback that leads to one of them is a success too. A deploy starts
   * no scheduled job, so the runs of scheduled jobs do not count.
   */
  deployed?: readonly ServiceSpec[];
  /**
   * Do not wait longer for tasks that have passed their quick checks (the health checks that a node runs ahead of the
   * normal interval). The leader keeps monitoring these tasks.
   */
  endsEarly?: boolean;
  /** When stopped services are started: these services as they were before the start. */
  started?: readonly Service[];
}

export interface Judgement {
  /** In the order of `serviceIds`. */
  verdicts: Verdict[];
  /**
   * Set once nothing is left to wait for: how long the state must stay stable, because a task may exit right after its
   * start.
   */
  holdMs: Millis | undefined;
  /** Evaluate again after this time, because a verdict may then change without any event. */
  againMs?: Millis;
}

export const hasSucceeded = ({ phase }: Verdict): boolean => phase === 'converged' || phase === 'ended';

export class Judge {
  readonly #case: Case;
  readonly #steadiness: Steadiness;
  readonly #probation: Probation;
  readonly #pathWaits: PathWaits;
  /**
   * The verdicts of services that have failed too often, by id. They are final, even if the next attempt runs for a
   * while.
   */
  readonly #givenUp = new Map<string, Verdict>();

  constructor(clock: Clock, which: Case) {
    this.#case = which;
    this.#steadiness = new Steadiness(clock, which.serviceIds, which.endsEarly);
    this.#probation = new Probation(clock);
    this.#pathWaits = new PathWaits(clock);
  }

  /** Must be called with every observed state. */
  judge(seen: Observed): Judgement {
    const { serviceIds } = this.#case;
    this.#steadiness.note(seen);
    const each = serviceIds.map((id) => this.#assess(seen, id));
    const verdicts = failLooping(
      seen,
      serviceIds,
      each.map(({ verdict }) => verdict),
    ).map((verdict, i) => withAwaited(verdict, seen, serviceIds[i] ?? ''));
    verdicts.forEach((verdict, i) => {
      if (verdict.phase === 'failed' && each[i]?.hasRelapsed) this.#givenUp.set(serviceIds[i] ?? '', verdict);
    });
    const agains = each.flatMap(({ againMs }) => againMs ?? []);
    if (verdicts.some(({ phase }) => phase === 'waiting'))
      return { verdicts, holdMs: undefined, ...(agains.length > 0 && { againMs: Math.min(...agains) }) };
    // A job (which has `active`) stays complete, so it needs no time to prove stable.
    const runs = verdicts.some(({ phase, active }) => phase === 'converged' && active === undefined);
    const watches = verdicts.some(({ phase }) => phase === 'failed') ? [] : each.map(({ watchMs = 0 }) => watchMs);
    return { verdicts, holdMs: Math.max(this.#steadiness.holdMs(runs), ...watches) };
  }

  /**
   * `watchMs`: how much longer the tasks must be monitored. `hasRelapsed`: they repeatedly run for a while and then
   * fail.
   */
  #assess(seen: Observed, id: string): { verdict: Verdict; watchMs?: Millis; againMs?: Millis; hasRelapsed?: boolean } {
    const givenUp = this.#givenUp.get(id);
    if (givenUp) return { verdict: givenUp };
    const { rollback = false, deployed, started, endsEarly } = this.#case;
    const service = seen.services.get(id);
    const before = started?.find((one) => one.id === id);
    if (service?.stopped) return { verdict: assess(seen, id) };
    if (service?.spec.schedule && (deployed ?? before)) return { verdict: assessSchedule(service) };
    const isBack = service?.update_status?.state === 'rollback_completed' && hasVersion(deployed ?? [], service.spec);
    const verdict = before ? assessStart(seen, before) : assess(seen, id, rollback || isBack, endsEarly);
    if (!service) return { verdict };
    const tasks = [...(seen.tasks.get(id)?.values() ?? [])];
    this.#probation.note(seen, tasks);
    const lack = this.#pathWaits.longestOf(tasks);
    if (lack && verdict.phase === 'waiting')
      return lack.leftMs > 0 ? { verdict, againMs: lack.leftMs } : { verdict: { ...verdict, lack: lack.err } };
    const loop = verdict.phase === 'waiting' ? (verdict.loop ?? this.#probation.loopOf(service, tasks)) : undefined;
    if (loop !== undefined) return { verdict: { ...verdict, loop }, hasRelapsed: verdict.loop === undefined };
    const watch = verdict.phase === 'converged' ? this.#probation.watchOf(service, tasks) : undefined;
    if (!watch) return { verdict };
    const pause = watchPauseOf(Math.ceil(watch.totalMs / 1000) * 1e9);
    return { verdict: pause === undefined ? verdict : { ...verdict, pause }, watchMs: watch.leftMs };
  }
}

/**
 * Adds what the service waits for: a member of its quorum group, or anything else if no error or pause explains the
 * wait.
 */
function withAwaited(verdict: Verdict, seen: Observed, id: string): Verdict {
  const service = seen.services.get(id);
  const member = service && verdict.phase === 'waiting' && findMemberWait(seen.tasks.get(id)?.values() ?? []);
  if (member) return { ...verdict, awaited: `waiting for ${explainMemberWait(member, adviseForcedUpdate(service))}` };
  const isSilent = verdict.phase === 'waiting' && verdict.pause === undefined && hindrances(verdict).length === 0;
  return service && isSilent ? { ...verdict, awaited: awaitedBy(seen, service) } : verdict;
}

export const timeoutText = (timeout: Nanos): string => `it is not done after ${formatDuration(timeout)} (--timeout)`;

/** Returns the verdicts after a timeout: a service that is still waiting, or is still being monitored, has failed. */
export function failLate(verdicts: readonly Verdict[], why: string): Verdict[] {
  return verdicts.map((verdict) => {
    if (verdict.phase !== 'waiting' && !(verdict.phase === 'converged' && verdict.pause)) return verdict;
    const { running, wanted, active, pause, awaited } = verdict;
    const count = `${running} out of ${wanted} tasks ${active ? 'are complete' : 'run'}`;
    const state = slotErrors(verdict)[0] ?? pause ?? (awaited ? `${count}; ${awaited}` : count);
    return { ...verdict, phase: 'failed', message: `${why}: ${state}` };
  });
}
