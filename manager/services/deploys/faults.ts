/**
 * Finds faults of a release whose tasks have all started: tasks that crash, or routes that return more errors than
 * before the deploy. "Answers" are the request and error counts of a service's routes, which the nodes report in
 * periodic samples. Pure, apart from reading those samples.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { slotOf } from '../../../model/convergence/observed.js';
import { FAULTS_LEVEL } from '../../../model/features/table.js';
import { isStranded } from '../../../model/health/external-cause.js';
import { NOTHING_MEASURED } from '../../../model/health/problem.js';
import { hasFailed, stateOf } from '../../../model/health/slots.js';
import { failureOf } from '../../../model/health/tasks.js';
import { timesOf } from '../../../model/health/times.js';
import { taskReason } from '../../../model/reasons.js';
import {
  answersBefore,
  answersVerdict,
  answersWell,
  raisesDoubt,
  type AnswersVerdict,
} from '../../../model/revision/answers.js';
import { lastTaskChange } from '../../../model/revision/service-history.js';
import { lastGood } from '../../../model/revision/stack-history.js';
import { isJob } from '../../../model/service/mode.js';
import { TRIAL_MS } from '../../../model/service/monitor.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { hasPresentContainer } from '../../../model/task/up-to-date.js';
import { NO_REQUESTS, type RouteAnswers, type Tally } from '../../../model/usage/requests.js';
import type { Service, StackRevision, Task } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/types.js';
import { QUIET_MS, runsWell } from './found.js';
import type { LatestAnswers } from './proxies.js';
import { serviceOf, servicesOf } from './stack.js';

export interface Evidence extends Moment, Excuses {
  answers?: RouteAnswers | undefined;
  /** The counts that the proxies returned when they were queried for `listServicesToQuery`. */
  latest?: LatestAnswers | undefined;
}

/** When errors of a stack last had a cause other than its release. */
export interface Excuses {
  /** When `hasExternalCause` was last true for the stack. Earlier errors do not count against a release. */
  excusedAt?: Millis | undefined;
  /** When `isMissingService` was last true for the stack. Earlier errors and crashes do not count against a release. */
  lackedAt?: Millis | undefined;
}

export type Fault = NonNullable<StackRevision['fault']>;

/**
 * For how many sampling periods errors must last to be a fault. After the deploy the number is higher, since no command
 * waits and more can go wrong.
 */
const LASTING = { inDeploy: 2, later: 6 };
/** A task's failure is not transient if the task has no successor after this time. */
const COMEBACK_MS = 60_000;

/**
 * Returns the revision with the counts from before its deploy (`answers_before`), which must be stored since they soon
 * leave the leader's memory. Returns undefined if they are not known yet.
 */
export function withAnswersBefore(evidence: Evidence, revision: StackRevision): StackRevision | undefined {
  const { answers } = evidence;
  const routed = routedOf(evidence, revision);
  if (!answers || routed.length === 0 || revision.answers_before.length > 0) return revision;
  const began = parseTime(revision.created_at);
  if (answers.knownUntil() < began) return undefined;
  // The errors of a release that was rolled back must not excuse the errors of the next release.
  const previous = evidence.view.stackRevisions
    .byStack(revision.stack)
    .findLast(({ cause, number }) => number < revision.number && cause !== 'found');
  const from = previous?.state === 'succeeded' && !previous.fault ? inForceSince(previous) : -Infinity;
  const answers_before = routed.flatMap(({ id, spec }) => {
    const { requests, errors } = answersBefore(answers.ofService(id), from, began);
    return requests > 0 ? [{ service: spec.name, requests: Math.ceil(requests), errors: Math.ceil(errors) }] : [];
  });
  return answers_before.length > 0 ? { ...revision, answers_before } : revision;
}

/**
 * Judges the responses at the end of a deploy. Returns null if there is no fault, and `open` if later samples may still
 * show one.
 */
export function firstAnswersOf(evidence: Evidence, revision: StackRevision): Fault | 'open' | null {
  const { answers } = evidence;
  const isVisited = ({ id }: Service): boolean =>
    answers?.ofService(id).some(({ stable, canary }) => stable.requests + canary.requests > 0) ?? false;
  // The first requests may not be in a sample yet. Waiting for them is worthwhile only if their errors would cause a
  // rollback.
  const isAtStake = (service: Service): boolean =>
    revision.rollback_on_failure && beforeOf(evidence, revision, service) !== undefined;
  if (!answers || !routedOf(evidence, revision).some((service) => isVisited(service) || isAtStake(service)))
    return null;
  if (answers.knownUntil() < parseTime(revision.settled_at)) return isWellAlready(evidence, revision) ? null : 'open';
  const verdicts = verdictsOf(evidence, revision, LASTING.inDeploy);
  return faultAmong(evidence, verdicts) ?? (verdicts.some(({ kind }) => kind === 'doubtful') ? 'open' : null);
}

/**
 * Returns the ids of the services with routes, or undefined if a task has not run for long enough to show in the
 * counts.
 */
export function servicesToAsk(moment: Moment, revision: StackRevision): string[] | undefined {
  const { view, now } = moment;
  const isYoung = ({ status, running_since: since }: Task): boolean =>
    status.state === 'running' && since !== '' && now < parseTime(since) + TRIAL_MS;
  const tasks = servicesOf(view, revision.stack).flatMap((one) =>
    isJob(one.spec) ? [] : [...view.tasks.byService(one.id)],
  );
  return tasks.some(isYoung) ? undefined : routedOf(moment, revision).map(({ id }) => id);
}

/**
 * Whether the proxies' latest counts raise no doubt. They can only end the wait; a fault needs the samples. The samples
 * must already cover the time before the deploy, since that is the baseline for later checks.
 */
function isWellAlready(evidence: Evidence, revision: StackRevision): boolean {
  const { answers, latest } = evidence;
  if (!answers || answers.knownUntil() < parseTime(revision.created_at)) return false;
  return routedOf(evidence, revision).every((service) => {
    const tally = latest?.get(service.id);
    return tally !== undefined && !raisesDoubt(tally, beforeOf(evidence, revision, service));
  });
}

/** Looks for a fault of a release after its deploy has ended. */
export function laterFaultOf(evidence: Evidence, revision: StackRevision): Fault | undefined {
  return crashOf(evidence, revision) ?? faultAmong(evidence, verdictsOf(evidence, revision, LASTING.later));
}

/** Whether a release with a fault has since been stable for a while, which shows that the cause was external. */
export function hasRecovered(evidence: Evidence, revision: StackRevision, fault: Fault): boolean {
  const { view, now, answers } = evidence;
  const service = serviceOf(view, revision.stack, fault.service);
  if (!service || now < parseTime(fault.at) + QUIET_MS) return false;
  if (fault.kind === 'crashes') return !wantsNoTasks(service) && runsWell(evidence, service);
  const periods = answers?.ofService(service.id).filter(({ at }) => at > now - QUIET_MS) ?? [];
  return answersWell(periods, beforeOf(evidence, revision, service));
}

/** Includes services that the deploy has not changed, since a change of any service may break those with routes. */
function routedOf({ view }: Moment, { stack }: StackRevision): Service[] {
  if (clusterLevel(view) < FAULTS_LEVEL) return [];
  return servicesOf(view, stack).filter((service) => service.spec.routes.length > 0 && !wantsNoTasks(service));
}

const inForceSince = ({ settled_at, ended_at }: StackRevision): Millis => parseTime(settled_at || ended_at);

type Judged = AnswersVerdict & { service: string };

function verdictsOf(evidence: Evidence, revision: StackRevision, lasting: number): Judged[] {
  const { view, answers, excusedAt = -Infinity, lackedAt = -Infinity } = evidence;
  if (!answers || hasOtherCause(view, revision)) return [];
  const since = Math.max(inForceSince(revision), excusedAt, lackedAt);
  return routedOf(evidence, revision).map((service) => ({
    ...answersVerdict(answers.ofService(service.id), { before: beforeOf(evidence, revision, service), since, lasting }),
    service: service.spec.name,
  }));
}

/** Whether a lost node or a stopped service explains errors better than the release does. */
export function hasOtherCause(view: StoreView, { stack, created_at }: StackRevision): boolean {
  const isLost = [...view.nodes.values()].some(
    ({ status }) => status.state === 'down' && status.down_since > created_at,
  );
  return isLost || servicesOf(view, stack).some(({ stopped }) => stopped);
}

/** Whether the stack has lost a whole service since its deploy, for a reason that a rollback would not fix. */
export function lacksService(
  { view, now }: Pick<Moment, 'view' | 'now'>,
  { stack, state, ended_at }: StackRevision,
): boolean {
  const facts = { view, now, times: timesOf(view.cluster()), measured: NOTHING_MEASURED };
  const isAway = (service: Service): boolean =>
    !isJob(service.spec) &&
    (wantsNoTasks(service) ? service.updated_at > ended_at : isStranded(stateOf(service, facts), facts));
  return state === 'succeeded' && servicesOf(view, stack).some(isAway);
}

/** Returns the service's counts from before the revision, or undefined if it had no routes to compare with. */
function beforeOf({ view }: Moment, revision: StackRevision, { spec: { name } }: Service): Tally | undefined {
  const noted = revision.answers_before.find(({ service }) => service === name);
  if (noted) return { ...NO_REQUESTS, requests: noted.requests, errors: noted.errors };
  const good = lastGood(view.stackRevisions.byStack(revision.stack).filter(({ number }) => number < revision.number));
  return good?.services.some((spec) => spec.name === name && spec.routes.length > 0) ? NO_REQUESTS : undefined;
}

function faultAmong({ now }: Moment, verdicts: readonly Judged[]): Fault | undefined {
  const bad = verdicts.filter((verdict) => 'figures' in verdict);
  const worst = bad.find(({ kind }) => kind === 'answers_worse') ?? bad[0];
  if (!worst) return undefined;
  const { kind, service, figures } = worst;
  const what = kind === 'answers_worse' ? 'answers worse than before' : 'fails most requests';
  return { kind, service, text: `service ${service} ${what}: ${figures}`, at: rfc3339(now) };
}

function crashOf(
  { view, now, lackedAt = -Infinity }: Evidence,
  { stack, number, ended_at }: StackRevision,
): Fault | undefined {
  const since = Math.max(parseTime(ended_at), lackedAt + COMEBACK_MS);
  for (const service of servicesOf(view, stack)) {
    const { id, spec } = service;
    const isChanged = lastTaskChange(view.serviceRevisions.byService(id))?.stack_revision === number;
    if (!isChanged || isJob(spec) || wantsNoTasks(service)) continue;
    const tasks = [...view.tasks.byService(id)].filter((task) => hasPresentContainer(task, service));
    for (const slot of groupBy(tasks, slotOf).values()) {
      const failed = slot.filter((task) => hasCrashed(task) && parseTime(task.updated_at) > since);
      const last = failed.toSorted((a, b) => a.updated_at.localeCompare(b.updated_at)).at(-1);
      if (!last || now >= parseTime(last.updated_at) + QUIET_MS) continue;
      if (!(failed.length > 1 || last.crashes > 0 || staysDown(last, slot, now))) continue;
      const text = `the tasks of service ${spec.name} fail: ${failureOf(last)}`;
      return { kind: 'crashes', service: spec.name, text, at: rfc3339(now) };
    }
  }
  return undefined;
}

/**
 * A failure to start is not a crash: all tasks of the release have started once, so the node must lack something, such
 * as data or space.
 */
const hasCrashed = (task: Task): boolean =>
  hasFailed(task) && task.status.state !== 'rejected' && taskReason(task.status) !== 'start_failed';

/** Whether the restart policy has given up on the slot. */
const staysDown = (last: Task, slot: readonly Task[], now: Millis): boolean =>
  last.desired_state !== 'remove' &&
  now >= parseTime(last.updated_at) + COMEBACK_MS &&
  !slot.some(({ created_at }) => created_at > last.created_at);
