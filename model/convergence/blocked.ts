/**
 * Ends waits that cannot succeed. Finds services that crash repeatedly, and services whose dependencies (depends_on)
 * have failed, are stopped or wait for a canary promotion, so that nothing will start them automatically.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { isWanted } from '../task/state.js';
import type { Service } from '../../proto/types.js';
import { findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { STACK_LABEL } from '../labels.js';
import { awaitedServices } from '../reasons.js';
import { hasRun, type Observed, type Verdict } from './observed.js';
import { wayBack } from './paused.js';

const BLOCKS = { failed: 'which has failed', awaits_promotion: 'which waits for a promotion' } as const;

/**
 * Returns the verdicts for `serviceIds`, in the same order. A service that depends, directly or transitively, on a
 * service in `phase` gets that phase too.
 */
function passOn(
  phase: keyof typeof BLOCKS,
  seen: Observed,
  serviceIds: readonly string[],
  verdicts: readonly Verdict[],
): Verdict[] {
  const judged = [...verdicts];
  const blocking = new Set<string>();
  const note = (id: string | undefined): void => {
    const name = seen.services.get(id ?? '')?.spec.name;
    if (name !== undefined) blocking.add(name);
  };
  judged.forEach((verdict, i) => verdict.phase === phase && note(serviceIds[i]));
  for (let before = -1; before < blocking.size;) {
    before = blocking.size;
    judged.forEach((verdict, i) => {
      const service = seen.services.get(serviceIds[i] ?? '');
      if (verdict.phase !== 'waiting' || !service) return;
      const cause = waitedFor(seen, service).find((name) => blocking.has(name));
      if (cause === undefined) return;
      judged[i] = { ...verdict, phase, message: `it waits for service ${cause}, ${BLOCKS[phase]}` };
      note(service.id);
    });
  }
  return judged;
}

const failBlocked = (seen: Observed, serviceIds: readonly string[], verdicts: readonly Verdict[]): Verdict[] =>
  passOn(
    'awaits_promotion',
    seen,
    serviceIds,
    passOn('failed', seen, serviceIds, failBehindStopped(seen, serviceIds, verdicts)),
  );

/** Fails the services that wait for a stopped service, since only a user can end that wait. */
function failBehindStopped(seen: Observed, serviceIds: readonly string[], verdicts: readonly Verdict[]): Verdict[] {
  const stopped = new Set([...seen.services.values()].filter(({ stopped }) => stopped).map(({ spec }) => spec.name));
  return verdicts.map((verdict, i) => {
    const service = seen.services.get(serviceIds[i] ?? '');
    if (verdict.phase !== 'waiting' || !service || service.stopped || stopped.size === 0) return verdict;
    const cause = waitedFor(seen, service).find((name) => stopped.has(name));
    if (cause === undefined) return verdict;
    const message = `it waits for service ${cause}, which is stopped. Use "swarm service start ${cause}"`;
    return { ...verdict, phase: 'failed', message };
  });
}

/**
 * Fails the services that are in a crash loop, but only once there is nothing else to wait for: a service that is still
 * starting may be what the crashing tasks need. The user may just have removed the cause, so a new attempt must have
 * failed since the wait began. The next attempt comes within a minute. A service that lacks a host path fails at the
 * same point, since another service may create the path.
 */
export function failLooping(seen: Observed, serviceIds: readonly string[], verdicts: readonly Verdict[]): Verdict[] {
  const given = verdicts.map((verdict, i): Verdict => {
    const { phase, loop, lack } = verdict;
    if (phase === 'waiting' && lack !== undefined)
      return { ...verdict, phase: 'failed', message: `${lack}. The task keeps waiting, and starts as soon as it can` };
    const tasks = [...(seen.tasks.get(serviceIds[i] ?? '')?.values() ?? [])];
    if (phase !== 'waiting' || loop === undefined || tasks.every(({ id }) => seen.first.has(id))) return verdict;
    const service = seen.services.get(serviceIds[i] ?? '');
    const name = service?.spec.name ?? '';
    const stack = service?.spec.labels[STACK_LABEL];
    const change = stack
      ? 'Change the stack file and deploy it again, or use'
      : `Use "swarm service update ${name}" to change the service, or`;
    const removal = stack
      ? `"swarm stack rm ${shellQuote(stack)}" to remove the stack`
      : `"swarm service rm ${name}" to remove it`;
    const other = (service && wayBack(service)) ?? removal;
    const present = tasks.filter((task) => task.spec_version.index === service?.spec_version.index);
    const logs = present.some(hasRun) ? ` "swarm service logs ${name}" may show the cause.` : '';
    const hasSucceeded = present.some(({ status }) => status.state === 'complete');
    const once = stack && hasSucceeded ? ' If it should run only once, give it restart: "no".' : '';
    const now = `Once the cause is gone, "swarm service update --force ${name}" tries at once`;
    return {
      ...verdict,
      phase: 'failed',
      message: `${loop}. Swarm keeps trying.${once}${logs} ${change} ${other}. ${now}`,
    };
  });
  const judged = failBlocked(seen, serviceIds, given);
  return judged.some(({ phase }) => phase === 'waiting') ? failBlocked(seen, serviceIds, verdicts) : judged;
}

/** Returns the names of the services that this service's new tasks or update wait for, according to the managers. */
function waitedFor(seen: Observed, { id, spec, update_status }: Service): string[] {
  const tasks = [...(seen.tasks.get(id)?.values() ?? [])].filter(isWanted);
  const statuses = [...tasks.map(({ status }) => status).filter(({ state }) => state === 'new'), update_status];
  const awaited = new Set(statuses.flatMap((status) => (status ? awaitedServices(status) : [])));
  const direct = spec.depends_on.map(({ service }) => service).filter((name) => awaited.has(name));
  const member = findMemberWait(tasks);
  const peers = member && isMemberBroken(member) && member.service !== spec.name ? [member.service] : [];
  // After a stop, tasks also wait for the dependencies of the jobs that they depend on.
  return [...new Set([...direct, ...peers, ...statuses.flatMap((status) => status?.awaited_services ?? [])])];
}
