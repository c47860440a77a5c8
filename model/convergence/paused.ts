/** Tells users what they can do about a paused update. */
import { shellQuote } from '../../lib/shell-quote.js';
import type { Service, Task } from '../../proto/types.js';
import { adviseOnOverlap } from '../disruption/overlap.js';
import { pullRemedy } from '../image/pull-failure.js';
import { STACK_LABEL } from '../labels.js';
import { updateReason } from '../reasons.js';
import { isOneOffJob } from '../service/mode.js';
import { isPutOff } from '../service/update-state.js';

/**
 * Returns the command that rolls back a failed version, and what it does. Returns undefined if no rollback can be
 * recommended. `toRevision`: the revision before the failed version, if that is not simply the previous version.
 */
export function wayBack(service: Service, to?: number): string | undefined {
  const scope = rollbackScope(service);
  if (!scope) return undefined;
  if (!scope.stack && to !== undefined)
    return `"swarm service rollback --to ${to} ${scope.service}" to return to the version before that change`;
  return scope.stack
    ? `"swarm stack rollback ${shellQuote(scope.stack)}" to return the whole stack to an earlier revision`
    : `"swarm service rollback ${scope.service}" to return to the previous version`;
}

/**
 * Returns what to roll back to undo the service's current version: its stack if a deploy has created that version, and
 * otherwise the service.
 */
export function rollbackScope(service: Service): { stack: string; service: string } | undefined {
  const { spec, previous_spec: before, stack_revision: deploy } = service;
  const stack = spec.labels[STACK_LABEL];
  if (stack !== undefined && deploy > 1) return { stack, service: '' };
  // A job may be a database migration. Its rollback would run the old migration on newer data.
  return !before || isOneOffJob(spec) ? undefined : { stack: '', service: spec.name };
}

/** Returns what to do next, or undefined if no update is paused. `toRevision`: as for `adviseOnRollback`. */
export function nextSteps(service: Service, to?: number): string | undefined {
  const { spec, update_status: status } = service;
  const { name, labels } = spec;
  if (status?.state !== 'paused' && status?.state !== 'rollback_paused') return undefined;
  // A task that never started has no logs, but it has an error.
  const why = `Use "swarm service ps --no-trunc ${name}" and "swarm service logs ${name}" to see why`;
  const isWorthIt = status.state === 'paused' && updateReason(status) !== 'previous_failed_too';
  const back = isWorthIt ? wayBack(service, to) : undefined;
  const stack = labels[STACK_LABEL];
  if (stack !== undefined) {
    // The next deploy would undo a change by "service update".
    const way = `${why}. Then correct the stack file and deploy stack ${stack} again`;
    return back ? `${way}, or use ${back}` : way;
  }
  return `${why}, and ${back ?? `"swarm service update ${name}" to try again`}`;
}

/** Like `describeNextSteps`, but adds what the tasks reveal about the cause. */
export function adviseOnPausedUpdate(service: Service, tasks: readonly Task[], to?: number): string | undefined {
  const steps = stepsAfterPull(service, tasks) ?? nextSteps(service, to);
  const overlap = adviseOnOverlap(service, tasks);
  return steps && overlap ? `${steps}. ${overlap}` : steps;
}

/**
 * Returns the remedy if a failed image pull has paused the update. In that case the specification needs no correction.
 */
function stepsAfterPull(service: Service, tasks: Iterable<Task>): string | undefined {
  const since = service.update_status?.started_at ?? '';
  const [remedy] = [...tasks].flatMap((task) => (task.created_at >= since && pullRemedy(task)) || []);
  if (remedy === undefined) return undefined;
  const back = service.update_status?.state === 'paused' ? wayBack(service) : undefined;
  return `${remedy}. Then try again${back ? `, or use ${back}` : ''}`;
}

/** Returns a line for each service whose update is paused, or waits for other services. */
export function pausedLines(services: readonly Service[]): string[] {
  return services.flatMap((service) => {
    if (isPutOff(service)) return [`${service.spec.name}: ${service.update_status?.message}.`];
    const steps = nextSteps(service);
    return steps === undefined ? [] : [`${service.spec.name}: ${service.update_status?.message}. ${steps}.`];
  });
}
