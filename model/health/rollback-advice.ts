/**
 * Chooses the rollback that alerts and `swarm status` recommend for a problem. A `WayBack` describes such a rollback:
 * it names a stack or a service, and the revision to return to.
 *
 * A service revision has the outcome "well" once it has run successfully. A deploy has a `fault` if all its tasks have
 * started, but then crash or answer with errors.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Service, ServiceRevision, ServiceSpec, StackRevision } from '../../proto/types.js';
import { describeObstacle, runTrial, type CommandTrial } from '../advice/trials.js';
import { isRevisionHeldAtGate } from '../app-upgrade/state.js';
import { findRollbackScope } from '../convergence/paused.js';
import { STACK_LABEL } from '../labels.js';
import { findPreviousVersion, findLastTaskChange } from '../revision/service-history.js';
import { hasRevisionFailed, hasTaskTemplate, findRollbackTarget } from '../revision/stack-history.js';
import { isSameTaskTemplate } from '../revision/version.js';
import type { HealthContext, HealthView, HealthProblem } from './problem.js';

/** A version that has been stable for longer than this is not suspected of causing a problem. */
export const RECENT_CHANGE_MS: Millis = 6 * HOUR;

/**
 * Returns the rollback that undoes the change before a problem. Returns null if there is no such change, or if it was
 * itself a rollback.
 */
export function findRollbackSuggestion(
  { subject }: Pick<HealthProblem, 'subject'>,
  { view }: HealthContext,
): WayBack | null {
  if (subject.kind === 'stack') return findStackRollback(view.stackRevisions.byStack(subject.id));
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service) return null;
  const history = view.stackRevisions.byStack(service.spec.labels[STACK_LABEL] ?? '');
  if (history.at(-1)?.fault && isLastRevisionLive(history, view)) return findStackRollback(history);
  const scope = findRollbackScope(service);
  const earlier = findRevisionBeforeTaskChange(view.serviceRevisions.byService(subject.id));
  if (!scope || !earlier) return null;
  const isServiceRollback = scope.stack === '';
  if (isServiceRollback) return { stack: '', service: service.spec.name, revision: earlier.number };
  // Suggests nothing if the revision that the stack would return to has the service's current task template. That
  // happens after later deploys, and the rollback would then not replace the failing tasks.
  const target = findRollbackTarget(history);
  return target && hasTaskTemplate(target, service.spec) ? null : findStackRollback(history);
}

/** Returns the rollback that undoes a stack's last deploy. It names the target revision, so that it is idempotent. */
export function findStackRollback(history: readonly StackRevision[]): WayBack | null {
  const last = history.at(-1);
  const target = last?.cause === 'deployed' && !isRevisionHeldAtGate(last) ? findRollbackTarget(history) : undefined;
  if (!target || target.services.length === 0 || hasRevisionFailed(target)) return null;
  return { stack: target.stack, service: '', revision: target.number };
}

/** Whether the stack's services still run the task templates of its last revision. */
export function isLastRevisionLive(history: readonly StackRevision[], { services }: HealthView): boolean {
  const isUnchanged = (spec: ServiceSpec): boolean => {
    const live = services.byName(spec.name);
    return live !== undefined && isSameTaskTemplate(live.spec.task_template, spec.task_template);
  };
  return history.at(-1)?.services.every(isUnchanged) ?? false;
}

/** Appends the rollback command to `advice` if the problem, which began at `since`, followed soon after a change. */
export function appendRollbackIfSuspect(
  advice: string,
  { id, spec }: Service,
  since: Millis,
  context: HealthContext,
): string {
  const { view } = context;
  const change = findLastTaskChange(view.serviceRevisions.byService(id));
  const isRecent = change && (change.outcome !== 'well' || since - parseTime(change.created_at) <= RECENT_CHANGE_MS);
  const isChangeSuspected = isRecent || view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1)?.fault;
  const rollback = isChangeSuspected
    ? findRollbackSuggestion({ subject: { kind: 'service', id, name: spec.name } }, context)
    : null;
  return offerRollback(advice, rollback, context);
}

export const tryRollback = ({ stack, service, revision }: WayBack, context: HealthContext): CommandTrial =>
  runTrial(context, [{ kind: 'rollback', stack, service, revision }]);

/** Appends the rollback with what it gives up, or else why it would not help. */
export function offerRollback(advice: string, rollback: WayBack | null, context: HealthContext): string {
  if (!rollback) return advice;
  const trial = tryRollback(rollback, context);
  return appendRollbackTrial(describeObstacle(trial) ? advice : appendRollbackAdvice(advice, rollback), trial);
}

export function appendRollbackTrial(advice: string, trial: CommandTrial): string {
  const obstacle = describeObstacle(trial);
  if (obstacle !== undefined) return `${advice}. A rollback would not help: ${obstacle}`;
  return trial.losses.length > 0 ? `${advice}. A rollback asks first: ${trial.losses.join('; ')}` : advice;
}

export function appendRollbackAdvice(advice: string, rollback: WayBack | null): string {
  if (!rollback) return advice;
  const { stack, service, revision } = rollback;
  const command = stack
    ? `stack rollback ${shellQuote(stack)} ${revision}`
    : `service rollback --to ${revision} ${service}`;
  return `${advice}. To go back to the ${stack ? 'last good release' : 'version before'}, use "swarm ${command}"`;
}

/**
 * Returns the revision that a rollback must name explicitly, or undefined if none is needed. It is needed if the
 * service's last change did not touch its tasks: a plain rollback undoes only that change, and would keep the tasks.
 */
export function findExplicitRollbackRevision({ id }: Service, { view }: HealthContext): number | undefined {
  const history = view.serviceRevisions.byService(id);
  return findLastTaskChange(history) === history.at(-1) ? undefined : findRevisionBeforeTaskChange(history)?.number;
}

function findRevisionBeforeTaskChange(history: readonly ServiceRevision[]): ServiceRevision | undefined {
  const change = findLastTaskChange(history);
  if (!change || change.cause === 'rolled_back') return undefined;
  // Looks only at the history up to that change. Later revisions changed only other settings, so a rollback to any of
  // them would keep the tasks.
  const earlier = findPreviousVersion(history.slice(0, history.indexOf(change) + 1));
  return earlier && !isSameTaskTemplate(earlier.spec.task_template, change.spec.task_template) ? earlier : undefined;
}
