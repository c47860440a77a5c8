/**
 * The health rules that report failed updates of services and failed deploys of stacks, for `swarm status` and alerts.
 * They read revisions: each version of a service, and each deploy of a stack (a "release"), is stored as one. A service
 * revision has the outcome "untried", "well" (it has run successfully) or "failed", and no `author` if the managers
 * made it. A deploy has a `fault` if all its tasks have started, but then crash or answer with errors.
 */
import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Service, ServiceRevision, StackRevision, Task, UpdateStatus } from '../../proto/types.js';
import { describeObstacle } from '../advice/trials.js';
import { isRevisionHeldAtGate } from '../app-upgrade/state.js';
import { findUpgradeSet } from '../app-upgrade/sets.js';
import { adviseOnPausedUpdate, findRollbackScope } from '../convergence/paused.js';
import { getTaskReason } from '../reasons.js';
import { isAutomaticRollback } from '../revision/automatic.js';
import { STACK_LABEL } from '../labels.js';
import {
  hasTaskTemplate,
  isRevisionInProgress,
  findRollbackTarget,
  formatRevisionTitle,
} from '../revision/stack-history.js';
import { formatRehearsalStackName } from '../stack/backup.js';
import { isMigrationService } from '../service/migration.js';
import { isOneOffJob } from '../service/mode.js';
import { shouldHaveNoTasks } from '../service/stopped.js';
import { isRevertedAtGate, isUpdatePaused } from '../service/update-state.js';
import { findUpgradeRestore } from './app-upgrades.js';
import type { HealthContext, HealthFinding } from './problem.js';
import { findErrorsEnd } from './requests.js';
import { hasFailed, type ServiceHealth } from './slots.js';
import { describeTaskFailure, adviseCheckingLogs } from './tasks.js';
import {
  findExplicitRollbackRevision,
  isLastRevisionLive,
  findStackRollback,
  appendRollbackTrial,
  offerRollback,
  tryRollback,
} from './rollback-advice.js';

const ROLLED_BACK_NOTE = 'The failed change is not in effect';

export function findPausedUpdate({ service }: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const { spec, update_status: status } = service;
  if (!status || !isUpdatePaused(service) || shouldHaveNoTasks(service)) return undefined;
  const title = `the ${status.state === 'paused' ? 'update' : 'rollback'} of ${spec.name} is paused`;
  return {
    title,
    text: appendTaskFailure(title, [service], status.started_at, context),
    detail: status.message,
    since: parseTime(service.updated_at),
    advice: findUpgradeRestore({ kind: 'service', id: service.id, name: spec.name }, context)
      ? adviseCheckingLogs(service)
      : adviseOnPause(service, context),
  };
}

function adviseOnPause(service: Service, context: HealthContext): string {
  const { view, now } = context;
  const record = view.stackBackups.get(service.spec.labels[STACK_LABEL] ?? '');
  const upgradeSet = findUpgradeSet(view, service, record, now) ?? null;
  const tasks = [...view.tasks.byService(service.id)];
  const [scope, toRevision] = [findRollbackScope(service), findExplicitRollbackRevision(service, context)];
  const [advice = adviseCheckingLogs(service), withoutRollback = advice] = [true, false].map((mayRollBack) =>
    adviseOnPausedUpdate(service, tasks, { toRevision, mayRollBack, upgradeSet }),
  );
  if (!scope || advice === withoutRollback) return advice;
  const trial = tryRollback({ ...scope, revision: scope.stack === '' ? (toRevision ?? 0) : 0 }, context);
  return appendRollbackTrial(describeObstacle(trial) ? withoutRollback : advice, trial);
}

/**
 * Returns the rollback that created the current version, if any. `failed`: the revision that the leader has rolled back
 * automatically. If `failed` is unset, a user requested the rollback, which is not a problem.
 */
export function findLastRollback(
  service: Service,
  context: HealthContext,
): { at: string; failed?: ServiceRevision } | undefined {
  const history = context.view.serviceRevisions.byService(service.id);
  const [previous, last] = [history.at(-2), history.at(-1)];
  if (last?.cause !== 'rolled_back') return undefined;
  const at = last.created_at;
  if (last.author !== '' || !previous || previous.outcome === 'well') return { at };
  // Without an `author`, the rollback is either automatic or that of an anonymous user. The outcome does not always
  // tell which: it stays "untried" both if the image could not be pulled, and if the user has aborted the update. A
  // failed task shows that the rollback was automatic.
  return previous.outcome === 'failed' || findFailedTask([service], previous.created_at, context)
    ? { at, failed: previous }
    : { at };
}

export function findRolledBackUpdate({ service }: ServiceHealth, context: HealthContext): HealthFinding | undefined {
  const { spec, update_status: status } = service;
  if (status?.state !== 'rollback_started' && status?.state !== 'rollback_completed') return undefined;
  const isOver = status.state === 'rollback_completed';
  const isPast = isOver && context.now - parseTime(status.completed_at) > context.times.event;
  // Docker's client may have returned before the failure, so it is reported until the service's next update.
  if (isRevertedAtGate(service))
    return isPast && wasAutoUpdated(service, context) ? undefined : describeFailedGate(service, status, context);
  const rollback = isPast ? undefined : findLastRollback(service, context);
  if (!rollback?.failed) return undefined;
  const title = `the update of ${spec.name} has failed, and ${isOver ? 'was' : 'is being'} rolled back`;
  return {
    title,
    text: appendTaskFailure(title, [service], rollback.failed.created_at, context),
    since: parseTime(rollback.at),
    until: isOver ? parseTime(status.completed_at) : undefined,
    advice: adviseCheckingLogs(service),
    resolutionNote: ROLLED_BACK_NOTE,
  };
}

const wasAutoUpdated = ({ id }: Service, { view }: HealthContext): boolean =>
  view.serviceRevisions.byService(id).at(-2)?.cause === 'auto_updated';

function describeFailedGate(
  { id, spec: { name, labels } }: Service,
  status: UpdateStatus,
  { view }: HealthContext,
): HealthFinding {
  const [update, rollback] = view.serviceRevisions.byService(id).slice(-2);
  const rolledBackAt = rollback?.created_at ?? status.started_at;
  const failedRehearsal = view.stackBackups
    .get(formatRehearsalStackName(labels[STACK_LABEL] ?? ''))
    ?.history.findLast(
      ({ rehearsal, state, requested_at, ended_at }) =>
        rehearsal && state === 'failed' && requested_at >= (update?.created_at ?? '') && ended_at <= rolledBackAt,
    );
  const title = `the update of ${name} has ${failedRehearsal ? 'failed its rehearsal' : 'not happened'}`;
  return {
    title,
    text: `${title}, so the service keeps its image`,
    detail: failedRehearsal?.message ?? status.message,
    since: parseTime(rolledBackAt),
    advice: `Use "swarm service inspect --pretty ${name}" to see why. Then update the service again`,
    resolutionNote: ROLLED_BACK_NOTE,
  };
}

export interface StackHealthInput {
  name: string;
  /** Oldest first. */
  history: readonly StackRevision[];
  services: readonly Service[];
}

/**
 * A deploy that has left its stack half changed stays a problem until the next deploy. Any other failed deploy is
 * reported only briefly, and then the rules for its services take over.
 */
export function findFailedDeploy(
  { name, history, services }: StackHealthInput,
  context: HealthContext,
): HealthFinding | undefined {
  const last = history.at(-1);
  if (last?.state !== 'failed') return undefined;
  const isHalfDone = last.steps_done < last.steps.length && services.length > 0 && !isRevisionHeldAtGate(last);
  if (!isHalfDone && !(services.length > 0 && isRecent(last, context))) return undefined;
  if (last.cause === 'deployed' && services.some((service) => wasAborted(service, last, context))) return undefined;
  const title = `the ${last.cause === 'rolled_back' ? 'rollback' : 'deploy'} of stack ${name} has failed`;
  // A person may do what the leader has refused to, such as a return to older data.
  const wasRefused = isAutomaticRollback(last) && last.steps.length === 0;
  const rollback = findRollbackToOffer(name, wasRefused ? history.slice(0, -1) : history, context);
  return {
    title,
    text: appendTaskFailure(title, services, last.created_at, context),
    detail: last.message,
    since: parseTime(last.ended_at),
    advice: offerRollback(`${adviseCheckingHistory(name)}. Then deploy again`, rollback, context),
  };
}

/** After an app upgrade, the diagnosis offers a restore instead. */
const findRollbackToOffer = (name: string, history: readonly StackRevision[], context: HealthContext): WayBack | null =>
  findUpgradeRestore({ kind: 'stack', id: name, name }, context) ? null : findStackRollback(history);

/** Whether a user has rolled the service back since the deploy began. */
function wasAborted(service: Service, deploy: StackRevision, context: HealthContext): boolean {
  const rollback = findLastRollback(service, context);
  return rollback !== undefined && !rollback.failed && rollback.at >= deploy.created_at;
}

/**
 * Finds a stack that runs only a part of its last deploy. `swarm service rollback` ends a deploy, but reverts only one
 * service, so the others keep the new version.
 */
export function findHalfAbortedDeploy(
  { name, history, services }: StackHealthInput,
  context: HealthContext,
): HealthFinding | undefined {
  const [last, target] = [history.at(-1), findRollbackTarget(history)];
  if (last?.state !== 'failed' || last.cause !== 'deployed' || !target) return undefined;
  const aborted = services.find((service) => wasAborted(service, last, context));
  const hasNewVersion = ({ spec, stack_revision }: Service): boolean =>
    stack_revision === last.number &&
    !isOneOffJob(spec) &&
    !isMigrationService(last.services, spec) &&
    !hasTaskTemplate(target, spec);
  const notReverted = services.filter(hasNewVersion).map(({ spec }) => spec.name);
  if (!aborted || notReverted.length === 0) return undefined;
  const title = `stack ${name} runs half a release`;
  return {
    title,
    text: `${title}: ${aborted.spec.name} was rolled back, but ${formatRevisionTitle(last)} is still in force for ${formatShortList(notReverted.sort())}`,
    since: parseTime(last.ended_at),
    advice: offerRollback('Deploy again to finish it', findStackRollback(history), context),
  };
}

export function findFaultyDeploy(
  { name, history }: StackHealthInput,
  context: HealthContext,
): HealthFinding | undefined {
  const { view, samples } = context;
  const last = history.at(-1);
  if (!last?.fault || !isLastRevisionLive(history, view)) return undefined;
  const { kind, service, text, at } = last.fault;
  // If the fault was error responses and the proxies' request metrics show that these have ended, report nothing,
  // although the recorded fault stays for a few more minutes.
  if (kind !== 'crashes' && findErrorsEnd(samples.listRequestPeriods(view.services.byName(service)?.id ?? '')))
    return undefined;
  const title = `the last release of stack ${name} is faulty`;
  return {
    title,
    text: `${title}: ${text}`,
    since: parseTime(at),
    advice: offerRollback(
      `Use "swarm service logs ${service}" to see why`,
      findRollbackToOffer(name, history, context),
      context,
    ),
  };
}

export function findRolledBackDeploy(
  { name, history, services }: StackHealthInput,
  context: HealthContext,
): HealthFinding | undefined {
  const [failed, last] = [history.at(-2), history.at(-1)];
  if (!failed || !last || !isAutomaticRollback(last)) return undefined;
  if (!isRevisionInProgress(last) && !(last.state === 'succeeded' && isRecent(last, context))) return undefined;
  const title = `the deploy of stack ${name} has failed, and ${isRevisionInProgress(last) ? 'is being' : 'was'} rolled back`;
  return {
    title,
    text: failed.fault
      ? `${title}: ${failed.fault.text}`
      : appendTaskFailure(title, services, failed.created_at, context),
    detail: failed.message,
    since: parseTime(failed.fault?.at ?? failed.ended_at),
    until: isRevisionInProgress(last) ? undefined : parseTime(last.ended_at),
    advice: adviseCheckingHistory(name),
    resolutionNote: ROLLED_BACK_NOTE,
  };
}

/**
 * Whether the deploy has ended within `times.event`, the time for which a one-time event, such as a rollback, stays
 * reported as a problem.
 */
const isRecent = ({ ended_at }: StackRevision, { now, times }: HealthContext): boolean =>
  now - parseTime(ended_at) <= times.event;
const adviseCheckingHistory = (stack: string): string => `Use "swarm stack history ${shellQuote(stack)}" to see why`;

/** Returns a failed task that was created since the time `from`. */
const findFailedTask = (services: readonly Service[], from: string, { view }: HealthContext): Task | undefined =>
  services
    .flatMap(({ id }) => [...view.tasks.byService(id)])
    .find((task) => task.created_at >= from && (hasFailed(task) || hasFailedRouteCheck(task)));

/**
 * Whether the task is a canary that serves HTTP requests worse than the old version's tasks, or has for too long not
 * opened the port to which the reverse proxy sends requests.
 */
const hasFailedRouteCheck = ({ status }: Task): boolean =>
  getTaskReason(status) === 'answered_worse' || getTaskReason(status) === 'port_overdue';

function appendTaskFailure(title: string, services: readonly Service[], from: string, context: HealthContext): string {
  const task = findFailedTask(services, from, context);
  if (!task) return title;
  return `${title}: ${describeTaskFailure(task)}${services.length > 1 ? ` (${task.service_name})` : ''}`;
}
