/**
 * Decides the next single step of a task from its current state, its desired state, and its container. This is a pure
 * function: it is called again after each step, until it returns `wait`. It follows `Do` in swarmkit's agent/exec, with
 * the container's state as an argument instead of a call.
 *
 * A failure before `starting` is `rejected` (this task could not run here). Later it is `failed` (the task ran, or was
 * about to). To "withdraw" a task is to report that it must get no new connections, before it is stopped.
 */
import { assertNever } from '../../lib/assert.js';
import { truncateToBytes } from '../../lib/truncate.js';
import type { TaskReason } from '../../model/reasons.js';
import { START_PERIOD_ADVICE } from '../../model/task/never-healthy.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import type { TaskState } from '../../proto/types.js';
import type { ContainerDetails, FailedCheck } from '../engine/engine.js';
import type { PortWaitStatus } from '../ready/port-watch.js';
import type { ReadinessStatus } from '../ready/readiness.js';

/** `unknown`: the container may have changed since the last inspection. */
export type ObservedContainer = ContainerDetails | 'absent' | 'unknown';

export interface TaskStepInput {
  state: TaskState;
  desired: TaskState;
  container: ObservedContainer;
  /**
   * Why the task cannot continue: the engine's refusal, or the reason why the agent stopped it. "" if there is none.
   */
  cause: string;
  /** Text to append to the status messages "prepared" and "started", or "". */
  note: string;
  /** Whether the task needs data, such as secrets, that no manager has sent since the daemon's start. */
  awaitsManager: boolean;
  /** Whether files of the task, such as its secrets, may exist. */
  hasFiles: boolean;
  /** Whether the task was reported as withdrawn, so that it gets no new connections. */
  isWithdrawn: boolean;
  /** Whether the task was reported as running, but not ready. */
  isUnready: boolean;
  /** Whether the task was reported as waiting for a routed port (a port to which the reverse proxy sends requests). */
  awaitsPort: boolean;
  /**
   * The result of probing those ports. `is` is 'over' if the task no longer waits for them, 'overdue' if it has waited
   * too long, and 'unknown' while the first probe runs. `why` describes a closed port, or is "".
   */
  ports: PortWaitStatus;
  /** Whether the health check has passed at least once. */
  wasHealthy: boolean;
  /**
   * The result of the readiness check. `why` is the reason for not being ready. `overdue` is set if the task has not
   * become ready within its start period.
   */
  readiness: ReadinessStatus;
  /** The error in the task's last status. For a withdrawn task, this is the reason for the withdrawal. */
  err: string;
  /** The reason code of the task's last status. */
  reason: TaskReason | undefined;
  /** An address that the running container should have, and no longer has. */
  lostAddress: string | undefined;
  /** The container's process id when the task was last reported as running. 0 if unknown. */
  pid: number;
  /** Whether someone else stopped the container just now, which may be the first half of a `docker restart`. */
  mayBeRestarted: boolean;
  /**
   * Whether exit code 0 would end the task's slot for good, although someone else has told the container to stop, as
   * `docker stop` and an engine that shuts down do. Many servers exit with 0 then.
   */
  isInterrupted: boolean;
  /** Whether the container exited because its engine or the whole host was stopped. */
  endedWithEngine: boolean;
  /** Whether the engine itself restarts the container whenever it exits. */
  hasRestartPolicy: boolean;
  /** The name of a container that must exit before this task's container starts, or "". */
  blockingContainer: string;
}

export type TaskStep =
  | { do: 'wait' }
  | { do: 'inspect' }
  /** Also pulls the image if it is missing. */
  | { do: 'create' }
  | { do: 'start' }
  /** `cause` is the reason to remember if the stop is due to a failure. */
  | { do: 'stop'; cause: string }
  /** Waits briefly, in case someone is restarting the container. */
  | { do: 'await-return' }
  /** Removes the container's restart policy. */
  | { do: 'forbid-restart' }
  /** Removes the files of the task's secrets and configs. */
  | { do: 'release' }
  /**
   * Reports a new status. `unheard` is set if the container exited because its engine or host was stopped, so that the
   * exit was not the task's own fault.
   */
  | {
      do: 'report';
      state: TaskState;
      message: string;
      err: string;
      reason_code?: TaskReason;
      unheard?: true;
      not_ready?: boolean;
      awaits_port?: true;
    }
  /** Stops new connections to the task, although it has not terminated yet. */
  | { do: 'withdraw'; err: string; reason_code?: TaskReason };

/** The same messages as in Docker. */
const UNHEALTHY = 'dockerexec: unhealthy container';
const DESTROYED = 'dockerexec: container destroyed';
/** Our own messages, for cases that Docker does not detect. */
const CONTAINER_ENDED = { err: 'its container has ended', reason_code: 'container_ended' } as const;
const STOPPED = 'its engine or its host was stopped';
const INTERRUPTED = 'its container was stopped from outside';
const RESTARTED = 'its container was started again from outside';

const describeDisconnect = (address: string): string =>
  `its container was disconnected from a network: ${address} is gone`;

const reportStep = (state: TaskState, message: string, err = '') => ({ do: 'report', state, message, err }) as const;
const isRunning = (container: ObservedContainer): boolean =>
  typeof container === 'object' && container.state === 'running';

export function decideNextStep(input: TaskStepInput): TaskStep {
  const { state, desired, container } = input;
  if (container === 'unknown') return { do: 'inspect' };
  if (input.hasRestartPolicy) return { do: 'forbid-restart' };
  if (isTerminal(state)) {
    if (isRunning(container)) return { do: 'stop', cause: '' };
    return input.hasFiles ? { do: 'release' } : { do: 'wait' };
  }
  if (isAtLeast(desired, 'shutdown')) {
    if (isRunning(container)) return { do: 'stop', cause: '' };
    if (input.mayBeRestarted) return { do: 'await-return' };
    // The task did not open its routed port in time. Keep that error, since it explains why the service's update has
    // failed.
    if (input.reason === 'port_overdue')
      return { ...reportStep('shutdown', 'shutdown', input.err), reason_code: input.reason };
    return reportStep('shutdown', 'shutdown');
  }
  switch (state) {
    case 'new':
    case 'pending':
    case 'assigned':
      return reportStep('accepted', 'accepted');
    case 'accepted':
      return reportStep('preparing', 'preparing');
    case 'preparing':
      return container === 'absent'
        ? decideWithoutContainer(input, 'preparing')
        : reportStep('ready', `prepared${input.note}`);
    case 'ready':
      // `docker container prune` may have removed the container while the task waited for its predecessor to exit. The
      // container never ran, so it can be created again.
      if (container === 'absent') return decideWithoutContainer(input, 'prepared');
      return isAtLeast(desired, 'running') || container.state !== 'created'
        ? reportStep(
            'starting',
            input.blockingContainer === '' ? 'starting' : `waits until ${input.blockingContainer} has ended`,
          )
        : { do: 'wait' };
    case 'starting':
    case 'running':
      return container === 'absent' ? reportStep('failed', 'started', DESTROYED) : decideAfterStart(input, container);
    case 'complete':
    case 'shutdown':
    case 'failed':
    case 'rejected':
    case 'remove':
    case 'orphaned':
      return { do: 'wait' };
    default:
      return assertNever(state);
  }
}

function decideWithoutContainer({ cause, awaitsManager }: TaskStepInput, message: string): TaskStep {
  if (cause !== '') return reportStep('rejected', message, cause);
  return awaitsManager ? { do: 'wait' } : { do: 'create' };
}

function decideAfterStart(input: TaskStepInput, container: ContainerDetails): TaskStep {
  const { state, isWithdrawn, err } = input;
  // A withdrawn task does not recover, even if its container becomes healthy again.
  const withdrawalReason = isWithdrawn ? err : undefined;
  const stopReason = findStopReason(input, container) ?? withdrawalReason;
  // `input.cause` is lost if the agent restarts while the container stops. The reason for the withdrawal, in the task's
  // last status, is then used instead.
  const cause =
    input.cause || (withdrawalReason !== undefined && input.reason !== 'container_ended' ? withdrawalReason : '');
  switch (container.state) {
    case 'created':
      if (cause !== '') return { ...reportStep('failed', 'starting', cause), reason_code: 'start_failed' };
      return input.blockingContainer === '' ? { do: 'start' } : { do: 'wait' };
    case 'running':
      if (stopReason !== undefined && isWithdrawn) return { do: 'stop', cause: stopReason };
      if (stopReason !== undefined)
        return {
          do: 'withdraw',
          err: stopReason,
          ...(container.health === 'unhealthy' && { reason_code: 'unhealthy' }),
        };
      if (state === 'running') return decideWhileRunning(input);
      return input.ports.state === 'over' ? decideWhileStarting(input, container) : decidePortWait(input);
    case 'exited':
      if (input.endedWithEngine) return { ...reportExit(container, cause || STOPPED), unheard: true };
      // Report the exit only when it is final. Otherwise a successor would run beside a container that is restarted.
      if (!input.mayBeRestarted) {
        const reason_code = getExitReason(input, container);
        const exitCause = cause || (input.isInterrupted ? INTERRUPTED : '');
        return { ...reportExit(container, exitCause), ...(reason_code && { reason_code }) };
      }
      return state === 'running' && !isWithdrawn ? { do: 'withdraw', ...CONTAINER_ENDED } : { do: 'await-return' };
    default:
      return assertNever(container.state);
  }
}

/** Reports that a starting task still waits for a routed port to open, unless its last status already says the same. */
function decidePortWait({ ports: { state, message }, awaitsPort, reason, err }: TaskStepInput): TaskStep {
  const reason_code = state === 'overdue' ? 'port_overdue' : 'port_closed';
  if (state === 'unknown' || (awaitsPort && reason === reason_code && err === message)) return { do: 'wait' };
  return { ...reportStep('starting', 'starting', message), reason_code, awaits_port: true };
}

/** A task is `running` once it is both healthy and ready. Traffic and rolling updates wait for that state. */
function decideWhileStarting(
  { readiness: { isReady, message, overdue }, note, reason, err }: TaskStepInput,
  { health }: ContainerDetails,
): TaskStep {
  if (isReady && health !== 'starting') return reportStep('running', `started${note}`);
  if (overdue !== undefined) return { do: 'withdraw', err: overdue, reason_code: 'never_ready' };
  if (message === (reason === 'not_ready' ? err : '')) return { do: 'wait' };
  return { ...reportStep('starting', 'starting', message), ...(message !== '' && { reason_code: 'not_ready' }) };
}

/** A task that is no longer ready keeps running, for however long. Only its status changes. */
function decideWhileRunning({
  readiness: { isReady, message },
  ports,
  isUnready,
  note,
  reason,
  err,
}: TaskStepInput): TaskStep {
  const running = reportStep('running', `started${note}`, message);
  if (ports.message !== (reason === 'port_closed' ? err : ''))
    return ports.message === '' ? running : { ...running, err: ports.message, reason_code: 'port_closed' };
  if (isReady) return isUnready ? running : { do: 'wait' };
  return isUnready && err === message ? { do: 'wait' } : { ...running, reason_code: 'not_ready', not_ready: true };
}

function findStopReason(
  { state, pid, reason, lostAddress, wasHealthy }: TaskStepInput,
  container: ContainerDetails,
): string | undefined {
  if (container.health === 'unhealthy') {
    const stopReason = container.failedCheck
      ? `${UNHEALTHY}: ${describeFailedCheck(container.failedCheck)}`
      : UNHEALTHY;
    return wasHealthy ? stopReason : `${stopReason}. It was never healthy. ${START_PERIOD_ADVICE}`;
  }
  // A container that was restarted from outside must be stopped: what the agent prepared for its first start, and what
  // the managers know about it, is no longer valid.
  if (state === 'running' && (reason === 'container_ended' || (pid !== 0 && container.pid !== pid))) return RESTARTED;
  return lostAddress === undefined ? undefined : describeDisconnect(lostAddress);
}

/** A task that the agent has stopped for a failed check keeps that reason. */
function getExitReason({ reason }: TaskStepInput, { exitCode, oomKilled }: ContainerDetails): TaskReason | undefined {
  if (reason === 'never_ready' || reason === 'unhealthy') return reason;
  return oomKilled && exitCode !== 0 ? 'out_of_memory' : undefined;
}

function reportExit({ exitCode, error, oomKilled }: ContainerDetails, cause: string) {
  if (exitCode === 0) return cause === '' ? reportStep('complete', 'finished') : reportStep('failed', 'started', cause);
  const reason = cause || error || (oomKilled ? 'out of memory' : '');
  return reportStep('failed', 'started', `task: non-zero exit (${exitCode})${reason && `: ${reason}`}`);
}

/** Returns the next step for a task that is no longer assigned. `done` means that nothing is left of the task. */
export function decideRemovalStep(
  container: ObservedContainer,
  hasFiles: boolean,
): { do: 'inspect' | 'remove' | 'release' | 'done' } | { do: 'stop'; cause: string } {
  if (container === 'unknown') return { do: 'inspect' };
  if (container === 'absent') return { do: hasFiles ? 'release' : 'done' };
  return container.state === 'running' ? { do: 'stop', cause: '' } : { do: 'remove' };
}

const SHOWN_BYTES_MAX = 200;

/**
 * Describes a failed health check. Quotes the last line of its output, which usually has the reason. Earlier lines are,
 * for example, the progress of `curl` or a stack trace.
 */
export function describeFailedCheck({ exitCode, output }: FailedCheck): string {
  const lines = output.trim().split(/[\r\n]+/);
  const lastLine = truncateToBytes(lines.at(-1) ?? '', SHOWN_BYTES_MAX);
  // If the engine could not complete the check, it reports -1 and the reason.
  const summary = exitCode < 0 ? 'its health check failed' : `its health check ended with ${exitCode}`;
  return lastLine === '' ? summary : `${summary}: ${lastLine}`;
}
