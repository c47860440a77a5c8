/**
 * Decides when a wait for services to converge (to run their desired tasks) is over, and describes what they still wait
 * for. CLI commands use it, and so does the leader when it carries out a deploy.
 */
import type { Clock, Millis, Nanos } from '../../lib/clock.js';
import { formatDuration } from '../../lib/units.js';
import type { Service, ServiceSpec, Task } from '../../proto/types.js';
import { adviseForcedUpdate, explainMemberWait, findMemberWait } from '../disruption/member-wait.js';
import { getNodeName } from '../node/name.js';
import { hasVersion } from '../revision/stack-history.js';
import { isJob } from '../service/mode.js';
import { hasHealthOrReadyCheck } from '../service/monitor.js';
import { isUpdateDeferred, isUpdating } from '../service/update-state.js';
import { isDesiredToRun, isTerminal } from '../task/state.js';
import { isDraining } from '../route/drain.js';
import { isUpToDate } from '../task/up-to-date.js';
import { failStuckServices } from './blocked.js';
import { evaluateConvergence, listSlotErrors } from './converge.js';
import { CrashTracker } from './crash-tracker.js';
import { listProgressBlockers } from './format.js';
import { assessSchedule } from './job.js';
import type { ConvergenceVerdict, ObservedState } from './observed.js';
import { isOnDownNode } from './observed.js';
import { HostPathWaitTracker } from './path-waits.js';
import { StabilityTimer } from './stability-timer.js';
import { assessStart } from './start.js';
import { describeMonitorDelay } from './update-delay.js';

export interface ConvergenceOptions {
  serviceIds: readonly string[];
  /** A rollback was requested, so its completion is a success. */
  rollback?: boolean;
  /**
   * For a deploy: the deployed specifications. A rollback that leads to one of them is a success too. A deploy starts
   * no scheduled job, so the runs of scheduled jobs do not count.
   */
  deployed?: readonly ServiceSpec[];
  /** Do not wait longer for tasks that have passed their quick checks. The leader keeps monitoring these tasks. */
  endsEarly?: boolean;
  /** Set if the wait follows the start of stopped services. It holds those services as they were before the start. */
  started?: readonly Service[];
}

export interface ConvergenceReport {
  /** In the order of `serviceIds`. */
  verdicts: ConvergenceVerdict[];
  /**
   * Set once nothing is left to wait for: how long the state must still stay stable before the wait ends, because a
   * task may exit right after its start.
   */
  holdMs: Millis | undefined;
  /** Evaluate again after this time, because a verdict may then change without any event. */
  againMs?: Millis;
}

export const hasSucceeded = ({ phase }: ConvergenceVerdict): boolean => phase === 'converged' || phase === 'ended';

export class ConvergenceChecker {
  readonly #options: ConvergenceOptions;
  readonly #stability: StabilityTimer;
  readonly #crashes: CrashTracker;
  /**
   * Tracks tasks that wait because the host path of a bind mount is missing, or because starting would put their data
   * at risk.
   */
  readonly #pathWaits: HostPathWaitTracker;
  /**
   * The verdicts of services that have failed too often, by id. They are final, even if the next attempt runs for a
   * while.
   */
  readonly #failedVerdicts = new Map<string, ConvergenceVerdict>();

  constructor(clock: Clock, options: ConvergenceOptions) {
    this.#options = options;
    this.#stability = new StabilityTimer(clock, options.serviceIds, options.endsEarly);
    this.#crashes = new CrashTracker(clock);
    this.#pathWaits = new HostPathWaitTracker(clock);
  }

  /**
   * Returns a verdict for each service. Must be called with every observed state. In a verdict, `pause` is a text that
   * explains a deliberate delay, and `loop` describes a crash loop.
   */
  evaluate(observed: ObservedState): ConvergenceReport {
    const { serviceIds } = this.#options;
    this.#stability.observe(observed);
    const assessments = serviceIds.map((id) => this.#assess(observed, id));
    const verdicts = failStuckServices(
      observed,
      serviceIds,
      assessments.map(({ verdict }) => verdict),
    ).map((verdict, i) => withWaitReason(verdict, observed, serviceIds[i] ?? ''));
    verdicts.forEach((verdict, i) => {
      if (verdict.phase === 'failed' && assessments[i]?.hasRelapsed)
        this.#failedVerdicts.set(serviceIds[i] ?? '', verdict);
    });
    const recheckDelays = assessments.flatMap(({ againMs }) => againMs ?? []);
    if (verdicts.some(({ phase }) => phase === 'waiting'))
      return { verdicts, holdMs: undefined, ...(recheckDelays.length > 0 && { againMs: Math.min(...recheckDelays) }) };
    // `active` is undefined except in the verdict of a job. A completed job stays complete, so only other services need
    // time to prove stable.
    const hasLongRunningTasks = verdicts.some(({ phase, active }) => phase === 'converged' && active === undefined);
    const monitorTimes = verdicts.some(({ phase }) => phase === 'failed')
      ? []
      : assessments.map(({ watchMs = 0 }) => watchMs);
    return { verdicts, holdMs: Math.max(this.#stability.getRemainingMs(hasLongRunningTasks), ...monitorTimes) };
  }

  /**
   * Judges one service. `watchMs`: how much longer the tasks must be monitored. `hasRelapsed`: they repeatedly run for
   * a while and then fail.
   */
  #assess(
    observed: ObservedState,
    id: string,
  ): { verdict: ConvergenceVerdict; watchMs?: Millis; againMs?: Millis; hasRelapsed?: boolean } {
    const failedVerdict = this.#failedVerdicts.get(id);
    if (failedVerdict) return { verdict: failedVerdict };
    const { rollback = false, deployed, started, endsEarly } = this.#options;
    const service = observed.services.get(id);
    const serviceBeforeStart = started?.find((service) => service.id === id);
    if (service?.stopped) return { verdict: evaluateConvergence(observed, id) };
    if (service?.spec.schedule && (deployed ?? serviceBeforeStart)) return { verdict: assessSchedule(service) };
    const isRolledBackToDeployed =
      service?.update_status?.state === 'rollback_completed' && hasVersion(deployed ?? [], service.spec);
    const verdict = serviceBeforeStart
      ? assessStart(observed, serviceBeforeStart)
      : evaluateConvergence(observed, id, rollback || isRolledBackToDeployed, endsEarly);
    if (!service) return { verdict };
    const tasks = [...(observed.tasks.get(id)?.values() ?? [])];
    this.#crashes.observe(observed, tasks);
    const pathWait = this.#pathWaits.findLongestWait(tasks);
    if (pathWait && verdict.phase === 'waiting')
      return pathWait.leftMs > 0
        ? { verdict, againMs: pathWait.leftMs }
        : { verdict: { ...verdict, pathWaitError: pathWait.err } };
    const crashLoop =
      verdict.phase === 'waiting' ? (verdict.loop ?? this.#crashes.findCrashLoop(service, tasks)) : undefined;
    if (crashLoop !== undefined)
      return { verdict: { ...verdict, loop: crashLoop }, hasRelapsed: verdict.loop === undefined };
    const monitoring = verdict.phase === 'converged' ? this.#crashes.findMonitorPeriod(service, tasks) : undefined;
    if (!monitoring) return { verdict };
    const pause = describeMonitorDelay(Math.ceil(monitoring.totalMs / 1000) * 1e9);
    return { verdict: pause === undefined ? verdict : { ...verdict, pause }, watchMs: monitoring.leftMs };
  }
}

/**
 * Adds what the service waits for: another member of its clustered data store (such as etcd), or anything else if no
 * error or pause explains the wait.
 */
function withWaitReason(verdict: ConvergenceVerdict, observed: ObservedState, id: string): ConvergenceVerdict {
  const service = observed.services.get(id);
  const member = service && verdict.phase === 'waiting' && findMemberWait(observed.tasks.get(id)?.values() ?? []);
  if (member) return { ...verdict, awaited: `waiting for ${explainMemberWait(member, adviseForcedUpdate(service))}` };
  const hasNoExplanation =
    verdict.phase === 'waiting' && verdict.pause === undefined && listProgressBlockers(verdict).length === 0;
  return service && hasNoExplanation ? { ...verdict, awaited: describeServiceWait(observed, service) } : verdict;
}

export const formatTimeoutMessage = (timeout: Nanos): string =>
  `it is not done after ${formatDuration(timeout)} (--timeout)`;

/**
 * Returns the verdicts after a timeout: a service that is still waiting, or is still being monitored (it has a
 * `pause`), has failed. Only the verdict of a job has `active`.
 */
export function failOnTimeout(verdicts: readonly ConvergenceVerdict[], reason: string): ConvergenceVerdict[] {
  return verdicts.map((verdict) => {
    if (verdict.phase !== 'waiting' && !(verdict.phase === 'converged' && verdict.pause)) return verdict;
    const { running, wanted, active, pause, awaited } = verdict;
    const count = `${running} out of ${wanted} tasks ${active ? 'are complete' : 'run'}`;
    const state = listSlotErrors(verdict)[0] ?? pause ?? (awaited ? `${count}; ${awaited}` : count);
    return { ...verdict, phase: 'failed', message: `${reason}: ${state}` };
  });
}

/** Describes what a service is waiting for when none of its tasks has an error. The text is shown as progress. */
export function describeServiceWait(observed: ObservedState, service: Service): string {
  if (isUpdateDeferred(service) && !service.stopped) return `the ${service.update_status?.message}`;
  const active = [...(observed.tasks.get(service.id)?.values() ?? [])].filter(
    ({ status }) => !isTerminal(status.state),
  );
  const formatLocation = ({ node_id }: Task): string => {
    const node = observed.nodes.get(node_id);
    return node ? ` on ${getNodeName(node)}` : '';
  };
  /** A task that is `prepared_ahead` belongs to a slot whose turn in the update has not come yet. */
  const desired = active.filter((task) => isDesiredToRun(task) && !task.prepared_ahead);
  const taskOnDownNode = desired.find((task) => isOnDownNode(observed, task));
  if (taskOnDownNode) return `waiting for a task${formatLocation(taskOnDownNode)}, which is down`;
  const stopping = active.find(
    (task) =>
      !isDesiredToRun(task) && task.status.state === 'running' && !isDraining(task) && !isOnDownNode(observed, task),
  );
  if (stopping) return `waiting for an old task${formatLocation(stopping)} to stop`;
  const upToDate = desired.filter((task) => isUpToDate(task, service, observed.nodes));
  const notRunning = upToDate.find(({ status }) => status.state !== 'running');
  if (notRunning) return `waiting for a task${formatLocation(notRunning)} ${describeNextStep(notRunning)}`;
  if (isJob(service.spec) && upToDate[0]) return `waiting for a task${formatLocation(upToDate[0])} to complete`;
  /** An unconfirmed task has passed an early health check by its node, but the engine has not called it healthy yet. */
  const unconfirmed = upToDate.find(({ status }) => status.unconfirmed);
  if (unconfirmed) return `waiting for further health checks of a task${formatLocation(unconfirmed)}`;
  if (isUpdating(service) && upToDate.length > 0) return 'watching the new tasks before the update continues';
  return `waiting for the leader to ${service.stopped ? 'stop' : 'create or replace'} tasks`;
}

function describeNextStep({ status: { state, awaits_port }, desired_state, start_after, spec }: Task): string {
  if (state === 'new') return 'to get its addresses';
  if (state === 'pending') return 'to get a node';
  if (state === 'starting' && awaits_port) return 'to open its routed port';
  if (state === 'starting') return hasHealthOrReadyCheck(spec) ? 'to start and pass its checks' : 'to start';
  if (state !== 'ready') return 'to get its image and its container';
  return desired_state === 'ready' && start_after !== '' ? 'to start after its restart delay' : 'to start';
}
