import { isWildcardAddress } from '../../../lib/ip.js';
import { hasMounts } from '../../../model/service/local-volumes.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { GenericResource, Node, PortConfig, Task } from '../../../proto/types.js';
import { GenericResourceLedger } from './generic-resources.js';
import { TaskCounter } from './task-counter.js';

/**
 * The scheduler's view of a node, and of the resources that its tasks use. The caller adds and removes the tasks one by
 * one. A task is "active" if it is desired to run, and `generic` counts Docker's generic resources, such as GPUs.
 * Invariant: `#reserved*`, `#portUseCounts`, `generic`, `activeTasks` and the node's counts in `#taskCounter` are the
 * sums over these tasks.
 */
export class NodeInfo {
  activeTasks = 0;
  readonly generic = new GenericResourceLedger();
  #node!: Node;
  readonly #taskCounter: TaskCounter<NodeInfo>;
  readonly #portUseCounts = new Map<string, number>();
  readonly #tasksWithMounts = new Map<string, Task>();
  #reservedCpus = 0;
  #reservedMemory = 0;

  constructor(node: Node, taskCounter = new TaskCounter<NodeInfo>()) {
    this.node = node;
    this.#taskCounter = taskCounter;
  }
  get id(): string {
    return this.#node.id;
  }
  get node(): Node {
    return this.#node;
  }
  set node(node: Node) {
    this.#node = node;
    this.generic.setOffered(node.description?.resources.generic_resources ?? []);
  }
  /** In nano-CPUs. */
  get freeCpus(): number {
    return (this.#node.description?.resources.nano_cpus ?? 0) - this.#reservedCpus;
  }
  /** In bytes. */
  get freeMemory(): number {
    return (this.#node.description?.resources.memory_bytes ?? 0) - this.#reservedMemory;
  }
  add(task: Task): void {
    this.#adjustUsage(task, 1);
  }
  remove(task: Task): void {
    this.#adjustUsage(task, -1);
  }
  /** Replaces the old value of a task by the new one. Returns whether that made room for other tasks. */
  replace(old: Task, task: Task): boolean {
    if (usesSameResources(old, task)) return false;
    this.#adjustUsage(old, -1);
    this.#adjustUsage(task, 1);
    return isDesiredToRun(old) && !isDesiredToRun(task);
  }
  /** Returns the number of the service's active tasks. */
  countServiceTasks(serviceId: string): number {
    return this.#taskCounter.getActiveCounts(serviceId)?.get(this) ?? 0;
  }
  isPortTaken(port: PortConfig): boolean {
    const [portKey, addressKey] = buildPortKeys(port);
    if (isWildcardAddress(port.host_ip)) return this.#portUseCounts.has(portKey);
    return this.#portUseCounts.has(addressKey) || this.#portUseCounts.has(buildPortKeys({ ...port, host_ip: '' })[1]);
  }
  /** Returns the node's tasks that have mounts. Their statuses may be out of date. */
  listTasksWithMounts(): Iterable<Task> {
    return this.#tasksWithMounts.values();
  }
  /** Returns the generic resources that the task would get here. The node must have room for it. */
  chooseGenericResources(task: Task): GenericResource[] {
    const reservations = task.spec.resources?.reservations;
    return reservations ? this.generic.choose(reservations) : [];
  }
  #adjustUsage(task: Task, sign: 1 | -1): void {
    const reservations = task.spec.resources?.reservations;
    this.#reservedCpus += sign * (reservations?.nano_cpus ?? 0);
    this.#reservedMemory += sign * (reservations?.memory_bytes ?? 0);
    this.generic.adjustUsage(task.assigned_generic_resources, sign);
    for (const key of listHostPorts(task).flatMap(buildPortKeys)) {
      const useCount = (this.#portUseCounts.get(key) ?? 0) + sign;
      if (useCount === 0) this.#portUseCounts.delete(key);
      else this.#portUseCounts.set(key, useCount);
    }
    if (sign < 0) this.#tasksWithMounts.delete(task.id);
    else if (hasMounts(task)) this.#tasksWithMounts.set(task.id, task);
    if (!isDesiredToRun(task)) return;
    this.activeTasks += sign;
    this.#taskCounter.adjustCount(task.service_id, this, sign);
  }
}

/**
 * Whether both values of a task use the same resources. This fast check is true for nearly every change of a placed
 * task, since most changes only concern its state. It may return false when it cannot tell.
 */
function usesSameResources(old: Task, task: Task): boolean {
  return (
    old.spec === task.spec &&
    old.service_id === task.service_id &&
    isDesiredToRun(old) === isDesiredToRun(task) &&
    old.ports.length + task.ports.length === 0 &&
    old.assigned_generic_resources.length + task.assigned_generic_resources.length === 0
  );
}

/** Returns the task's fixed host-mode ports, which only one task on a node can have. */
export function listHostPorts(task: Task): PortConfig[] {
  return task.ports.filter((port) => port.publish_mode === 'host' && port.published_port !== 0);
}

/** Returns the keys of the port alone, and of the port at its address. */
function buildPortKeys({ published_port, protocol, host_ip }: PortConfig): [string, string] {
  const key = `${published_port}/${protocol}`;
  return [key, `${key} at ${isWildcardAddress(host_ip) ? '' : host_ip}`];
}
