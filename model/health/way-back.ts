/**
 * Chooses the rollback that alerts and `swarm status` recommend for a problem. The wire type `WayBack` names a stack or
 * a service, and the revision to roll back to.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Service, ServiceRevision, ServiceSpec, StackRevision } from '../../proto/types.js';
import { rollbackScope } from '../convergence/paused.js';
import { STACK_LABEL } from '../labels.js';
import { earlierVersion, lastTaskChange } from '../revision/service-history.js';
import { hasFailed, hasTasks, rollbackTarget } from '../revision/stack-history.js';
import { isSameTask } from '../revision/version.js';
import type { Facts, HealthView, Problem } from './problem.js';

/** A version that has been stable for longer than this is not suspected of causing a problem. */
export const RECENT: Millis = 6 * HOUR;

/**
 * Returns the rollback that undoes the change before a problem. Returns null if there is no such change, or if it was
 * itself a rollback.
 */
export function wayBackFrom({ subject }: Pick<Problem, 'subject'>, { view }: Facts): WayBack | null {
  if (subject.kind === 'stack') return stackWayBack(view.stackRevisions.byStack(subject.id));
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service) return null;
  const history = view.stackRevisions.byStack(service.spec.labels[STACK_LABEL] ?? '');
  if (history.at(-1)?.fault && isInForce(history, view)) return stackWayBack(history);
  const scope = rollbackScope(service);
  const earlier = beforeLastTaskChange(view.serviceRevisions.byService(subject.id));
  if (!scope || !earlier) return null;
  if (!scope.stack) return { ...scope, revision: earlier.number };
  // After later deploys, the stack's rollback would keep these tasks.
  const target = rollbackTarget(history);
  return target && hasTasks(target, service.spec) ? null : stackWayBack(history);
}

/** Returns the rollback that undoes a stack's last deploy. It names the target revision, so that it is idempotent. */
export function stackWayBack(history: readonly StackRevision[]): WayBack | null {
  const target = history.at(-1)?.cause === 'deployed' ? rollbackTarget(history) : undefined;
  if (!target || target.services.length === 0 || hasFailed(target)) return null;
  return { stack: target.stack, service: '', revision: target.number };
}

/** Whether the stack's services still run the task templates of its last revision. */
export function isInForce(history: readonly StackRevision[], { services }: HealthView): boolean {
  const isKept = (spec: ServiceSpec): boolean => {
    const live = services.byName(spec.name);
    return live !== undefined && isSameTask(live.spec.task_template, spec.task_template);
  };
  return history.at(-1)?.services.every(isKept) ?? false;
}

/** Appends the rollback command to `advice` if the problem, which began at `since`, followed soon after a change. */
export function orGoBack(advice: string, { id, spec }: Service, since: Millis, facts: Facts): string {
  const { view } = facts;
  const change = lastTaskChange(view.serviceRevisions.byService(id));
  const isRecent = change && (change.outcome !== 'well' || since - parseTime(change.created_at) <= RECENT);
  const isSuspect = isRecent || view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1)?.fault;
  const back = isSuspect ? wayBackFrom({ subject: { kind: 'service', id, name: spec.name } }, facts) : null;
  return withWayBack(advice, back);
}

export function withWayBack(advice: string, back: WayBack | null): string {
  if (!back) return advice;
  const { stack, service, revision } = back;
  const command = stack
    ? `stack rollback ${shellQuote(stack)} ${revision}`
    : `service rollback --to ${revision} ${service}`;
  return `${advice}. To go back to the ${stack ? 'last good release' : 'version before'}, use "swarm ${command}"`;
}

/**
 * Returns the revision that a rollback must name explicitly, if undoing only the service's last change would keep its
 * tasks.
 */
export function fartherBack({ id }: Service, { view }: Facts): number | undefined {
  const history = view.serviceRevisions.byService(id);
  return lastTaskChange(history) === history.at(-1) ? undefined : beforeLastTaskChange(history)?.number;
}

function beforeLastTaskChange(history: readonly ServiceRevision[]): ServiceRevision | undefined {
  const change = lastTaskChange(history);
  if (!change || change.cause === 'rolled_back') return undefined;
  // Later revisions changed only other settings, so a rollback to any of them would keep the tasks.
  const earlier = earlierVersion(history.slice(0, history.indexOf(change) + 1));
  return earlier && !isSameTask(earlier.spec.task_template, change.spec.task_template) ? earlier : undefined;
}
