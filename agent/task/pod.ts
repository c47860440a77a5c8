/**
 * Coordinates "pods": tasks on this node that share a network namespace. The "owner" task has the namespace, and
 * "member" tasks join it. If the owner ended, the engine would leave the members in a namespace without interfaces. So
 * the agent stops them itself, even if no manager is reachable. In a planned stop, the owner stops last: it may be a
 * VPN client, without which no member may run.
 */
import { createOwnerEndedError } from '../../model/task/pod.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { TaskStep, TaskStepInput } from './step.js';

/**
 * The state of a task's network namespace. `coming`: its container is not yet known to run. `open`: it runs. `ending`:
 * it is about to stop, or has stopped.
 */
export type PodNamespaceState = 'coming' | 'open' | 'ending';

/** The loop that executes a task on this node (its "runner"), as the other tasks of its pod see it. */
export interface PodTask {
  readonly task: Task;
  readonly namespace: PodNamespaceState;
  readonly mayBeRunning: boolean;
  /** The id of the task's container, which stays known while `container` must be inspected again. */
  readonly knownId: string | undefined;
  readonly container: ContainerDetails | undefined;
  /** Makes the runner decide its next step again. */
  wake(): void;
}

const isMemberOfPod = (member: PodTask, owner: PodTask): boolean => member.task.owner_task?.id === owner.task.id;

export class PodCoordinator {
  readonly #listTasks: () => Iterable<PodTask>;
  readonly #lastStates = new WeakMap<PodTask, string>();

  constructor(listTasks: () => Iterable<PodTask>) {
    this.#listTasks = listTasks;
  }

  /** Wakes the owner and the members of a task whose state has changed since the last call. */
  notifyPeers(podTask: PodTask): void {
    const state = `${podTask.namespace} ${podTask.mayBeRunning}`;
    if (this.#lastStates.get(podTask) === state) return;
    this.#lastStates.set(podTask, state);
    for (const other of this.#listTasks())
      if (isMemberOfPod(other, podTask) || isMemberOfPod(podTask, other)) other.wake();
  }
  findOwner(member: PodTask): PodTask | undefined {
    return member.task.owner_task ? [...this.#listTasks()].find((other) => isMemberOfPod(member, other)) : undefined;
  }
  hasRunningMembers(owner: PodTask): boolean {
    return [...this.#listTasks()].some((other) => isMemberOfPod(other, owner) && other.mayBeRunning);
  }
  /** Returns the addresses at which this host reaches the task, or undefined if they are not known at the moment. */
  findAddresses(podTask: PodTask): readonly string[] | undefined {
    const { task, container } = this.findOwner(podTask) ?? podTask;
    return task.spec.networks.some(({ target }) => target === 'host') ? ['127.0.0.1'] : container?.addresses;
  }
  /**
   * Returns the step that the owner's state forces on a member. Returns undefined if the task takes its ordinary next
   * step. An empty `network_owner` means that the task is no member.
   */
  decideMemberStep(member: PodTask, input: TaskStepInput): TaskStep | undefined {
    if (member.task.spec.network_owner === '') return undefined;
    // Wait for an unknown owner: a manager will either send the owner later, or replace the member.
    return decideStepFromOwner(
      input,
      this.findOwner(member)?.namespace ?? 'coming',
      createOwnerEndedError(member.task).err,
    );
  }
}

/**
 * Decides a member's step from the state of its owner's namespace: wait while the namespace is `coming`, and stop when
 * it is `ending`. Before the stop, the member is "withdrawn": it reports that it must get no new connections. Returns
 * undefined (the ordinary step) if the container must be inspected first ('unknown'), if the engine itself restarts it
 * (`hasRestartPolicy`), or if the task ends anyway. A stop with an empty `cause` is not due to a failure.
 */
function decideStepFromOwner(input: TaskStepInput, namespace: PodNamespaceState, err: string): TaskStep | undefined {
  const { state, desired, container, reason, isWithdrawn } = input;
  if (container === 'unknown' || input.hasRestartPolicy || isTerminal(state) || isAtLeast(desired, 'shutdown'))
    return undefined;
  const phase = container === 'absent' ? 'absent' : container.state;
  // The status keeps the reason, so that the exit does not count as a failure even after a restart of the agent.
  const isStoppedWithOwner = reason === 'owner_ended';
  if (namespace !== 'ending' && !isStoppedWithOwner) {
    const needsCreate = phase === 'absent' && (state === 'preparing' || state === 'ready');
    const needsStart = phase === 'created' && state === 'starting';
    return namespace === 'coming' && (needsCreate || needsStart) ? { do: 'wait' } : undefined;
  }
  if (phase === 'running') {
    if (isStoppedWithOwner) return { do: 'stop', cause: '' };
    return isWithdrawn ? undefined : { do: 'withdraw', err, reason_code: 'owner_ended' };
  }
  const exitedOnItsOwn = phase === 'exited' && !isStoppedWithOwner;
  return exitedOnItsOwn
    ? undefined
    : { do: 'report', state: 'shutdown', message: 'shutdown', err, reason_code: 'owner_ended' };
}
