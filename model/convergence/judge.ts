/** Judges services for the length of one wait. Commands use it, and so does the leader when it carries out a deploy. */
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
   * For a deploy: the specifications that it wants. A rollback that leads to one of them is a success too. A deploy
   * starts no job that has a schedule, so the runs of such jobs do not count.
   */
  deployed?: readonly ServiceSpec[];
  /** Tasks that have passed their quick checks need no further wait. The leader goes on watching them. */
  endsEarly?: boolean;
  /** For a start of stopped services: these, as they were before it. */
  started?: readonly Service[];
}

export interface Judgement {
  /** In the order of `serviceIds`. */
  verdicts: Verdict[];
  /** Set if nothing is left to wait for: how long that must hold, because a task may exit as soon as it has started. */
  holdMs: Millis | undefined;
  /** A verdict may change after this time without any event. */
  againMs?: Millis;
}

export const hasSucceeded = ({ phase }: Verdict): boolean => phase === 'converged' || phase === 'ended';

export class Judge {
  readonly #case: Case;
  readonly #steadiness: Steadiness;
  readonly #probation: Probation;
  readonly #pathWaits: PathWaits;
  /** Services that have failed too often, by id. That stands, although the next attempt may run for a while. */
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
    // a job stays complete
    const runs = verdicts.some(({ phase, active }) => phase === 'converged' && active === undefined);
    const watches = verdicts.some(({ phase }) => phase === 'failed') ? [] : each.map(({ watchMs = 0 }) => watchMs);
    return { verdicts, holdMs: Math.max(this.#steadiness.holdMs(runs), ...watches) };
  }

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

function withAwaited(verdict: Verdict, seen: Observed, id: string): Verdict {
  const service = seen.services.get(id);
  const member = service && verdict.phase === 'waiting' && findMemberWait(seen.tasks.get(id)?.values() ?? []);
  if (member) return { ...verdict, awaited: `waiting for ${explainMemberWait(member, adviseForcedUpdate(service))}` };
  const isSilent = verdict.phase === 'waiting' && verdict.pause === undefined && hindrances(verdict).length === 0;
  return service && isSilent ? { ...verdict, awaited: awaitedBy(seen, service) } : verdict;
}

export const timeoutText = (timeout: Nanos): string => `it is not done after ${formatDuration(timeout)} (--timeout)`;

/** Returns the verdicts when no time is left: a service that waits, or is still watched, has failed. */
export function failLate(verdicts: readonly Verdict[], why: string): Verdict[] {
  return verdicts.map((verdict) => {
    if (verdict.phase !== 'waiting' && !(verdict.phase === 'converged' && verdict.pause)) return verdict;
    const { running, wanted, active, pause, awaited } = verdict;
    const count = `${running} out of ${wanted} tasks ${active ? 'are complete' : 'run'}`;
    const state = slotErrors(verdict)[0] ?? pause ?? (awaited ? `${count}; ${awaited}` : count);
    return { ...verdict, phase: 'failed', message: `${why}: ${state}` };
  });
}
