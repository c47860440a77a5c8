/**
 * Observes the services that a stack's revision has changed so far, to determine the result of its deploy. The observer
 * remembers since when they have been steady, and when they last made progress. A new leader restarts both timers,
 * which only delays the result.
 */
import { millisToNanos, parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration } from '../../../lib/units.js';
import { slotErrors } from '../../../model/convergence/converge.js';
import { failLate, Judge, timeoutText } from '../../../model/convergence/judge.js';
import type { Verdict } from '../../../model/convergence/observed.js';
import { changedBy, endsEarly, hasVersion, needsProgress } from '../../../model/revision/stack-history.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isOnlyWatched, isUpdatePaused } from '../../../model/service/update-state.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { End } from './revision.js';
import { observedOf, serviceOf } from './stack.js';
import { specOf } from './steps.js';

export interface Finding {
  /** The result, once the deploy has ended. */
  end?: End;
  /** Whether the deploy only waits for a user to promote canaries. */
  isOnHold?: boolean;
  /** The names of the services whose update has not finished. */
  unsettled?: ReadonlySet<string>;
  /** Observe again after this delay, even if no event occurs. */
  againMs?: Millis;
}

/** A service with the verdict on its convergence. */
interface Judged {
  service: Service;
  verdict: Verdict;
}

export class Observer {
  readonly #clock: Clock;
  readonly #subject: Pick<StackRevision, 'id' | 'steps_done'>;
  #judge: Judge | undefined;
  #steadyAt: Millis | undefined;
  readonly #removedFailures: Task[] = [];
  #progress: { tasks: number; at: Millis; wasPausing?: boolean };

  constructor(clock: Clock, revision: StackRevision) {
    this.#clock = clock;
    this.#subject = revision;
    this.#progress = { tasks: 0, at: clock.monotonic() };
  }

  /** False once the revision has taken further steps: they change more services, which needs a new observer. */
  follows({ id, steps_done }: StackRevision): boolean {
    return id === this.#subject.id && steps_done === this.#subject.steps_done;
  }

  /** With a short task history, a failed task may be deleted between two looks. The next one still counts it. */
  noteRemoved(task: Task): void {
    if (task.status.state === 'failed') this.#removedFailures.push(task);
  }

  look(view: StoreView, revision: StackRevision): Finding {
    const message = interferenceWith(view, revision);
    if (message !== undefined) return { end: { state: 'superseded', message } };
    const services = changedBy(revision).flatMap((name) => serviceOf(view, revision.stack, name) ?? []);
    const serviceIds = services.map(({ id }) => id);
    const rollback = revision.cause === 'rolled_back';
    this.#judge ??= new Judge(this.#clock, {
      serviceIds,
      rollback,
      deployed: revision.services,
      endsEarly: endsEarly(revision),
    });
    const seen = observedOf(view, serviceIds, revision.created_at, this.#removedFailures.splice(0));
    const { verdicts, holdMs, againMs = 0 } = this.#judge.judge(seen);
    const now = this.#clock.monotonic();
    this.#steadyAt = holdMs === undefined ? undefined : Math.min(this.#steadyAt ?? Infinity, now + holdMs);
    const paired = (all: readonly Verdict[]): Judged[] =>
      services.flatMap((service, at) => (all[at] ? [{ service, verdict: all[at] }] : []));
    const judged = paired(verdicts);
    const isOver = revision.state === 'converging' && (this.#steadyAt ?? Infinity) <= now;
    // With an automatic rollback, report a failure at once: any delay sends more users to a version that will be rolled
    // back.
    const failure = isOver || revision.rollback_on_failure ? failureOf(judged, revision) : undefined;
    if (failure) return { end: failure };
    const open = judged.filter(({ verdict }) => verdict.phase === 'waiting' || awaitsPromotion(verdict));
    if (isOver && open.length === 0) return { end: goodEndOf(services) };
    const unsettled = new Set(open.map(({ service }) => service.spec.name));
    const isOnHold = open.length > 0 && open.every(({ verdict }) => awaitsPromotion(verdict));
    this.#noteProgress(verdicts, holdMs !== undefined);
    const limit = isOnHold ? undefined : this.#limitOf(revision);
    const late = limit && limit.leftMs <= 0 && failureOf(paired(failLate(verdicts, limit.why)), revision);
    if (late) return { end: late };
    const waits = [limit?.leftMs ?? 0, againMs, (this.#steadyAt ?? now) - now].filter((ms) => ms > 0);
    return { isOnHold, unsettled, ...(waits.length > 0 && { againMs: Math.min(...waits) }) };
  }

  /** Progress means more running tasks than ever before, or a wait that the services' own settings require. */
  #noteProgress(verdicts: readonly Verdict[], isSettled: boolean): void {
    const tasks = verdicts.reduce((sum, { running }) => sum + running, 0);
    const isPausing = isSettled || verdicts.some(({ pause }) => pause !== undefined);
    const { tasks: most, wasPausing } = this.#progress;
    if (tasks > most || isPausing || wasPausing) {
      this.#progress = { tasks: Math.max(tasks, most), at: this.#clock.monotonic(), wasPausing: isPausing };
    }
  }

  #limitOf(revision: StackRevision): { leftMs: Millis; why: string } | undefined {
    const { timeout, deadline } = revision;
    if (deadline !== '') return { leftMs: parseTime(deadline) - this.#clock.now(), why: timeoutText(timeout) };
    if (!needsProgress(revision)) return undefined;
    const leftMs = this.#progress.at + limits.deploy_progress_ms - this.#clock.monotonic();
    return { leftMs, why: `it has made no progress for ${formatDuration(millisToNanos(limits.deploy_progress_ms))}` };
  }
}

/**
 * If all services are stopped, the result is `untried`: a version that has never run must not become the target for
 * rollbacks.
 */
function goodEndOf(services: readonly Service[]): End {
  const names = services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name);
  const watched_services = services.filter(isOnlyWatched).map(({ spec }) => spec.name);
  if (names.length === 0) return { state: 'succeeded', message: '', watched_services };
  const state = names.length === services.length ? 'untried' : 'succeeded';
  return { state, message: `not tried, since stopped: ${names.join(', ')}`, watched_services };
}

const awaitsPromotion = ({ phase }: Verdict): boolean => phase === 'awaits_promotion';

/** Whether the service was rolled back from the revision's version, automatically or by a user. */
const hasGoneBack = ({ spec, update_status }: Service, revision: StackRevision): boolean =>
  revision.cause === 'deployed' &&
  (update_status?.state.startsWith('rollback_') ?? false) &&
  !hasVersion(revision.services, spec);

/**
 * Describes how a user has changed or removed a service of the revision meanwhile, if so. The user's change takes
 * precedence over the deploy.
 */
export function interferenceWith(view: StoreView, revision: StackRevision): string | undefined {
  for (const [at, step] of revision.steps.entries()) {
    const isDone = at < revision.steps_done;
    if (step.removes || (!isDone && step.service_id === '')) continue;
    const service = serviceOf(view, revision.stack, step.service);
    if (!service) return `service ${step.service} was removed`;
    if (!isDone || isSameTask(service.spec.task_template, specOf(revision, step).task_template)) continue;
    const isAutomatic = view.serviceRevisions.byService(service.id).at(-1)?.cause === 'auto_updated';
    if (!isAutomatic && !hasGoneBack(service, revision)) return `service ${step.service} was changed in another way`;
  }
  return undefined;
}

/** Reports the first failed service. Services are ordered after their dependencies, so the first is the root cause. */
function failureOf(judged: readonly Judged[], revision: StackRevision): End | undefined {
  const culprit = judged.find(({ service, verdict }) => verdict.phase === 'failed' || hasGoneBack(service, revision));
  return culprit && { state: 'failed', message: `service ${culprit.service.spec.name}: ${causeOf(culprit, revision)}` };
}

/** Omits the verdict's advice, which would soon be outdated. */
function causeOf({ service, verdict }: Judged, revision: StackRevision): string {
  const status = service.update_status?.message ?? '';
  if (hasGoneBack(service, revision)) return `it was rolled back (${status})`;
  if (isUpdatePaused(service)) return [status, ...slotErrors(verdict).slice(0, 1)].join(': ');
  return verdict.loop ?? verdict.lack ?? verdict.message;
}
