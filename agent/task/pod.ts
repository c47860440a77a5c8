/**
 * Coordinates "pods": tasks on this node that share a network namespace. The "owner" task has the namespace, and
 * "member" tasks join it. A member runs only while its owner does, whether or not a manager is reachable, since the
 * engine would leave the member in a namespace without interfaces. The owner stops last, so that no member runs without
 * the protection of an owner that is a VPN client.
 */
import { ownerEnded } from '../../model/task/pod.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import type { Step, TaskView } from './step.js';

/**
 * The state of a task's network namespace. `coming`: its container is not yet known to run. `open`: it runs. `ending`:
 * it is about to stop, or has stopped.
 */
export type Namespace = 'coming' | 'open' | 'ending';

/** A task's runner, as the other tasks of its pod see it. */
export interface PodTask {
  readonly task: Task;
  readonly namespace: Namespace;
  readonly mayRun: boolean;
  /** The id of the task's container, which stays known while `container` must be inspected again. */
  readonly knownId: string | undefined;
  readonly container: Container | undefined;
  /** Makes the runner decide its next step again. */
  wake(): void;
}

const joins = (member: PodTask, owner: PodTask): boolean => member.task.owner_task?.id === owner.task.id;

export class Pods {
  readonly #all: () => Iterable<PodTask>;
  readonly #noted = new WeakMap<PodTask, string>();

  constructor(all: () => Iterable<PodTask>) {
    this.#all = all;
  }

  /** Wakes the owner and the members of a task whose state has changed since the last call. */
  note(one: PodTask): void {
    const state = `${one.namespace} ${one.mayRun}`;
    if (this.#noted.get(one) === state) return;
    this.#noted.set(one, state);
    for (const other of this.#all()) if (joins(other, one) || joins(one, other)) other.wake();
  }
  ownerOf(member: PodTask): PodTask | undefined {
    return member.task.owner_task ? [...this.#all()].find((other) => joins(member, other)) : undefined;
  }
  hasRunningMembers(owner: PodTask): boolean {
    return [...this.#all()].some((other) => joins(other, owner) && other.mayRun);
  }
  /** Returns the addresses at which this host reaches the task, or undefined if they are not known at the moment. */
  addressesOf(one: PodTask): readonly string[] | undefined {
    const { task, container } = this.ownerOf(one) ?? one;
    return task.spec.networks.some(({ target }) => target === 'host') ? ['127.0.0.1'] : container?.addresses;
  }
  /**
   * Returns the step that the owner's state forces on a member. Returns undefined if the task takes its ordinary next
   * step.
   */
  stepOfMember(member: PodTask, view: TaskView): Step | undefined {
    if (member.task.spec.network_owner === '') return undefined;
    // Wait for an unknown owner: a manager will either send the owner later, or replace the member.
    return nextOfMember(view, this.ownerOf(member)?.namespace ?? 'coming', ownerEnded(member.task).err);
  }
}

function nextOfMember(view: TaskView, namespace: Namespace, err: string): Step | undefined {
  const { state, desired, container, reason, isWithdrawn } = view;
  if (container === 'unknown' || view.restarts || isTerminal(state) || isAtLeast(desired, 'shutdown')) return undefined;
  const phase = container === 'absent' ? 'absent' : container.state;
  // The status keeps the reason, so that the exit does not count as a failure even after a restart of the agent.
  const isTakenAlong = reason === 'owner_ended';
  if (namespace !== 'ending' && !isTakenAlong) {
    const isToCreate = phase === 'absent' && (state === 'preparing' || state === 'ready');
    const isToStart = phase === 'created' && state === 'starting';
    return namespace === 'coming' && (isToCreate || isToStart) ? { do: 'wait' } : undefined;
  }
  if (phase === 'running') {
    if (isTakenAlong) return { do: 'stop', cause: '' };
    return isWithdrawn ? undefined : { do: 'withdraw', err, reason_code: 'owner_ended' };
  }
  const hasOwnEnd = phase === 'exited' && !isTakenAlong;
  return hasOwnEnd
    ? undefined
    : { do: 'report', state: 'shutdown', message: 'shutdown', err, reason_code: 'owner_ended' };
}
