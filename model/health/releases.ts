/** The health rules for updates of services and deploys of stacks. */
import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Service, ServiceRevision, StackRevision, Task } from '../../proto/types.js';
import { adviseOnPausedUpdate } from '../convergence/paused.js';
import { taskReason } from '../reasons.js';
import { isAutomaticRollback } from '../revision/automatic.js';
import { hasTasks, isUnderWay, rollbackTarget, titleOf } from '../revision/stack-history.js';
import { isMigrationService } from '../service/migration.js';
import { isOneOffJob } from '../service/mode.js';
import { wantsNoTasks } from '../service/stopped.js';
import { isUpdatePaused } from '../service/update-state.js';
import type { Facts, Finding } from './problem.js';
import { endOf } from './requests.js';
import { hasFailed, type ServiceState } from './slots.js';
import { failureOf, seeWhy } from './tasks.js';
import { fartherBack, isInForce, stackWayBack, withWayBack } from './way-back.js';

const NOT_IN_FORCE = 'The failed change is not in effect';

export function updatePaused({ service }: ServiceState, facts: Facts): Finding | undefined {
  const { spec, update_status: status } = service;
  if (!status || !isUpdatePaused(service) || wantsNoTasks(service)) return undefined;
  const title = `the ${status.state === 'paused' ? 'update' : 'rollback'} of ${spec.name} is paused`;
  return {
    title,
    text: withFailure(title, [service], status.started_at, facts),
    detail: status.message,
    since: parseTime(service.updated_at),
    advice:
      adviseOnPausedUpdate(service, [...facts.view.tasks.byService(service.id)], fartherBack(service, facts)) ??
      seeWhy(service),
  };
}

/**
 * Returns the rollback that created the current version, if any. `failed`: the revision that the leader has rolled back
 * automatically. If `failed` is unset, a user requested the rollback, which is not a problem.
 */
export function lastRollback(service: Service, facts: Facts): { at: string; failed?: ServiceRevision } | undefined {
  const history = facts.view.serviceRevisions.byService(service.id);
  const [before, last] = [history.at(-2), history.at(-1)];
  if (last?.cause !== 'rolled_back') return undefined;
  const at = last.created_at;
  if (last.author !== '' || !before || before.outcome === 'well') return { at };
  // A revision whose image could not be pulled keeps the outcome "untried". So does a revision that an anonymous user
  // has aborted. A failed task tells the two apart.
  return before.outcome === 'failed' || failedTask([service], before.created_at, facts)
    ? { at, failed: before }
    : { at };
}

export function updateRolledBack({ service }: ServiceState, facts: Facts): Finding | undefined {
  const { spec, update_status: status } = service;
  if (status?.state !== 'rollback_started' && status?.state !== 'rollback_completed') return undefined;
  const isOver = status.state === 'rollback_completed';
  if (isOver && facts.now - parseTime(status.completed_at) > facts.times.event) return undefined;
  const rollback = lastRollback(service, facts);
  if (!rollback?.failed) return undefined;
  const title = `the update of ${spec.name} has failed, and ${isOver ? 'was' : 'is being'} rolled back`;
  return {
    title,
    text: withFailure(title, [service], rollback.failed.created_at, facts),
    since: parseTime(rollback.at),
    until: isOver ? parseTime(status.completed_at) : undefined,
    advice: seeWhy(service),
    afterwards: NOT_IN_FORCE,
  };
}

export interface StackState {
  name: string;
  /** Oldest first. */
  history: readonly StackRevision[];
  services: readonly Service[];
}

/**
 * A deploy that has left its stack half changed stays a problem until the next deploy. Any other failed deploy is
 * reported only briefly, and then the rules for its services take over.
 */
export function deployFailed({ name, history, services }: StackState, facts: Facts): Finding | undefined {
  const last = history.at(-1);
  if (last?.state !== 'failed') return undefined;
  const isHalfDone = last.steps_done < last.steps.length && services.length > 0;
  if (!isHalfDone && !(services.length > 0 && isRecent(last, facts))) return undefined;
  if (last.cause === 'deployed' && services.some((service) => wasAborted(service, last, facts))) return undefined;
  const title = `the ${last.cause === 'rolled_back' ? 'rollback' : 'deploy'} of stack ${name} has failed`;
  return {
    title,
    text: withFailure(title, services, last.created_at, facts),
    detail: last.message,
    since: parseTime(last.ended_at),
    advice: withWayBack(`${seeHistory(name)}. Then deploy again`, stackWayBack(history)),
  };
}

/** Whether a user has rolled the service back since the deploy began. */
function wasAborted(service: Service, deploy: StackRevision, facts: Facts): boolean {
  const rollback = lastRollback(service, facts);
  return rollback !== undefined && !rollback.failed && rollback.at >= deploy.created_at;
}

/** `service rollback` ends a deploy, but reverts only its own service. */
export function deployHalfAborted({ name, history, services }: StackState, facts: Facts): Finding | undefined {
  const [last, target] = [history.at(-1), rollbackTarget(history)];
  if (last?.state !== 'failed' || last.cause !== 'deployed' || !target) return undefined;
  const aborted = services.find((service) => wasAborted(service, last, facts));
  const isLeft = ({ spec, stack_revision }: Service): boolean =>
    stack_revision === last.number &&
    !isOneOffJob(spec) &&
    !isMigrationService(last.services, spec) &&
    !hasTasks(target, spec);
  const left = services.filter(isLeft).map(({ spec }) => spec.name);
  if (!aborted || left.length === 0) return undefined;
  const title = `stack ${name} runs half a release`;
  return {
    title,
    text: `${title}: ${aborted.spec.name} was rolled back, but ${titleOf(last)} is still in force for ${someOf(left.sort())}`,
    since: parseTime(last.ended_at),
    advice: withWayBack('Deploy again to finish it', stackWayBack(history)),
  };
}

export function deployFaulty({ name, history }: StackState, { view, measured }: Facts): Finding | undefined {
  const last = history.at(-1);
  if (!last?.fault || !isInForce(history, view)) return undefined;
  const { kind, service, text, at } = last.fault;
  // The errors have ended, although the recorded fault stays for a few more minutes.
  if (kind !== 'crashes' && endOf(measured.requestsOf(view.services.byName(service)?.id ?? ''))) return undefined;
  const title = `the last release of stack ${name} is faulty`;
  return {
    title,
    text: `${title}: ${text}`,
    since: parseTime(at),
    advice: withWayBack(`Use "swarm service logs ${service}" to see why`, stackWayBack(history)),
  };
}

export function deployRolledBack({ name, history, services }: StackState, facts: Facts): Finding | undefined {
  const [failed, last] = [history.at(-2), history.at(-1)];
  if (!failed || !last || !isAutomaticRollback(last)) return undefined;
  if (!isUnderWay(last) && !(last.state === 'succeeded' && isRecent(last, facts))) return undefined;
  const title = `the deploy of stack ${name} has failed, and ${isUnderWay(last) ? 'is being' : 'was'} rolled back`;
  return {
    title,
    text: failed.fault ? `${title}: ${failed.fault.text}` : withFailure(title, services, failed.created_at, facts),
    detail: failed.message,
    since: parseTime(failed.fault?.at ?? failed.ended_at),
    until: isUnderWay(last) ? undefined : parseTime(last.ended_at),
    advice: seeHistory(name),
    afterwards: NOT_IN_FORCE,
  };
}

const isRecent = ({ ended_at }: StackRevision, { now, times }: Facts): boolean =>
  now - parseTime(ended_at) <= times.event;
const seeHistory = (stack: string): string => `Use "swarm stack history ${shellQuote(stack)}" to see why`;

/** Returns a failed task that was created since the time `from`. */
const failedTask = (services: readonly Service[], from: string, { view }: Facts): Task | undefined =>
  services
    .flatMap(({ id }) => [...view.tasks.byService(id)])
    .find((task) => task.created_at >= from && (hasFailed(task) || wasGivenUp(task)));

const wasGivenUp = ({ status }: Task): boolean =>
  taskReason(status) === 'answered_worse' || taskReason(status) === 'port_overdue';

function withFailure(title: string, services: readonly Service[], from: string, facts: Facts): string {
  const task = failedTask(services, from, facts);
  if (!task) return title;
  return `${title}: ${failureOf(task)}${services.length > 1 ? ` (${task.service_name})` : ''}`;
}
