/**
 * Ends a command's wait for services to converge, when the wait cannot succeed. Finds services that crash repeatedly,
 * and services whose dependencies (depends_on) have failed, are stopped or wait for a canary promotion, so that nothing
 * will start them automatically. A verdict is the progress of one service: `verdicts[i]` belongs to `serviceIds[i]`.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { isDesiredToRun } from '../task/state.js';
import type { Service } from '../../proto/types.js';
import { findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { STACK_LABEL } from '../labels.js';
import { hasRun, type ObservedState, type ConvergenceVerdict } from './observed.js';
import { adviseOnRollback } from './paused.js';

const BLOCKING_PHASES = { failed: 'which has failed', awaits_promotion: 'which waits for a promotion' } as const;

/**
 * Returns the verdicts for `serviceIds`, in the same order. A service that depends, directly or transitively, on a
 * service in `phase` gets that phase too.
 */
function propagatePhase(
  phase: keyof typeof BLOCKING_PHASES,
  observed: ObservedState,
  serviceIds: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
): ConvergenceVerdict[] {
  const results = [...verdicts];
  const blocking = new Set<string>();
  const addBlocking = (id: string | undefined): void => {
    const name = observed.services.get(id ?? '')?.spec.name;
    if (name !== undefined) blocking.add(name);
  };
  results.forEach((verdict, i) => verdict.phase === phase && addBlocking(serviceIds[i]));
  for (let previousSize = -1; previousSize < blocking.size;) {
    previousSize = blocking.size;
    results.forEach((verdict, i) => {
      const service = observed.services.get(serviceIds[i] ?? '');
      if (verdict.phase !== 'waiting' || !service) return;
      const cause = listAwaitedDependencies(observed, service).find((name) => blocking.has(name));
      if (cause === undefined) return;
      results[i] = { ...verdict, phase, message: `it waits for service ${cause}, ${BLOCKING_PHASES[phase]}` };
      addBlocking(service.id);
    });
  }
  return results;
}

const propagateBlocking = (
  observed: ObservedState,
  serviceIds: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
): ConvergenceVerdict[] =>
  propagatePhase(
    'awaits_promotion',
    observed,
    serviceIds,
    propagatePhase('failed', observed, serviceIds, failDependentsOfStopped(observed, serviceIds, verdicts)),
  );

/** Fails the services that wait for a stopped service, since only a user can end that wait. */
function failDependentsOfStopped(
  observed: ObservedState,
  serviceIds: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
): ConvergenceVerdict[] {
  const stopped = new Set(
    [...observed.services.values()].filter(({ stopped }) => stopped).map(({ spec }) => spec.name),
  );
  return verdicts.map((verdict, i) => {
    const service = observed.services.get(serviceIds[i] ?? '');
    if (verdict.phase !== 'waiting' || !service || service.stopped || stopped.size === 0) return verdict;
    const cause = listAwaitedDependencies(observed, service).find((name) => stopped.has(name));
    if (cause === undefined) return verdict;
    const message = `it waits for service ${cause}, which is stopped. Use "swarm service start ${cause}"`;
    return { ...verdict, phase: 'failed', message };
  });
}

/**
 * Fails the services that are in a crash loop, or whose bind mount has no source on the host. That happens only once no
 * other service is still starting, since such a service may be what the crashing tasks need, or may create the source.
 *
 * A crash loop only counts if a new task was created since the wait began, because the user may just have removed the
 * cause. The next such attempt comes within a minute.
 */
export function failStuckServices(
  observed: ObservedState,
  serviceIds: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
): ConvergenceVerdict[] {
  const withFailures = verdicts.map((verdict, i): ConvergenceVerdict => {
    const { phase, loop: crashLoopMessage, pathWaitError: missingPathError } = verdict;
    if (phase === 'waiting' && missingPathError !== undefined)
      return {
        ...verdict,
        phase: 'failed',
        message: `${missingPathError}. The task keeps waiting, and starts as soon as it can`,
      };
    const tasks = [...(observed.tasks.get(serviceIds[i] ?? '')?.values() ?? [])];
    if (
      phase !== 'waiting' ||
      crashLoopMessage === undefined ||
      tasks.every(({ id }) => observed.initialTaskStates.has(id))
    )
      return verdict;
    const service = observed.services.get(serviceIds[i] ?? '');
    const name = service?.spec.name ?? '';
    const stack = service?.spec.labels[STACK_LABEL];
    const change = stack
      ? 'Change the stack file and deploy it again, or use'
      : `Use "swarm service update ${name}" to change the service, or`;
    const removal = stack
      ? `"swarm stack rm ${shellQuote(stack)}" to remove the stack`
      : `"swarm service rm ${name}" to remove it`;
    const alternative = (service && adviseOnRollback(service)) ?? removal;
    const currentTasks = tasks.filter((task) => task.spec_version.index === service?.spec_version.index);
    const logsHint = currentTasks.some(hasRun) ? ` "swarm service logs ${name}" may show the cause.` : '';
    const hasSucceeded = currentTasks.some(({ status }) => status.state === 'complete');
    const runOnceHint = stack && hasSucceeded ? ' If it should run only once, give it restart: "no".' : '';
    const retryHint = `Once the cause is gone, "swarm service update --force ${name}" tries at once`;
    return {
      ...verdict,
      phase: 'failed',
      message: `${crashLoopMessage}. Swarm keeps trying.${runOnceHint}${logsHint} ${change} ${alternative}. ${retryHint}`,
    };
  });
  const results = propagateBlocking(observed, serviceIds, withFailures);
  return results.some(({ phase }) => phase === 'waiting') ? propagateBlocking(observed, serviceIds, verdicts) : results;
}

/** Returns the names of the services that this service's new tasks or update wait for, according to the managers. */
function listAwaitedDependencies(observed: ObservedState, { id, spec, update_status }: Service): string[] {
  const tasks = [...(observed.tasks.get(id)?.values() ?? [])].filter(isDesiredToRun);
  const statuses = [...tasks.map(({ status }) => status).filter(({ state }) => state === 'new'), update_status];
  const awaited = new Set(statuses.flatMap((status) => status?.awaited_services ?? []));
  const direct = spec.depends_on.map(({ service }) => service).filter((name) => awaited.has(name));
  /**
   * The members of a clustered data store (such as etcd) stop one at a time. This is the member that must be available
   * again before these tasks may stop.
   */
  const awaitedMember = findMemberWait(tasks);
  const brokenPeers =
    awaitedMember && isMemberBroken(awaitedMember) && awaitedMember.service !== spec.name
      ? [awaitedMember.service]
      : [];
  // `awaited_services` may name more than the direct dependencies: when stopped services are started again, a task also
  // waits for the dependencies of the jobs that it depends on.
  return [...new Set([...direct, ...brokenPeers, ...awaited])];
}
