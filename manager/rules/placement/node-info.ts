import { isEveryAddress } from '../../../lib/ip.js';
import { isWanted } from '../../../model/task/state.js';
import type { GenericResource, Node, PortConfig, Task } from '../../../proto/types.js';
import { GenericLedger } from './generic-resources.js';
import { Tally } from './tally.js';

/**
 * A node, and the resources that its tasks use. The caller adds and removes the tasks one by one. Invariant:
 * `#reserved*`, `#portUseCounts`, `generic`, `activeTasks` and the node's counts in `#taskCounter` are the sums over
 * these tasks.
 */
export class NodeInfo {
  activeTasks = 0;
  readonly generic = new GenericLedger();
  #node!: Node;
  readonly #tally: Tally<NodeInfo>;
  readonly #ports = new Map<string, number>();
  readonly #withMounts = new Map<string, Task>();
  #reservedCpus = 0;
  #reservedMemory = 0;

  constructor(node: Node, tally = new Tally<NodeInfo>()) {
    this.node = node;
    this.#tally = tally;
  }
  get id(): string {
    return this.#node.id;
  }
  get node(): Node {
    return this.#node;
  }
  set node(node: Node) {
    this.#node = node;
    this.generic.offer(node.description?.resources.generic_resources ?? []);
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
    this.#count(task, 1);
  }
  remove(task: Task): void {
    this.#count(task, -1);
  }
  /** Replaces the old value of a task by the new one. Returns whether that made room for other tasks. */
  replace(old: Task, task: Task): boolean {
    if (takesTheSame(old, task)) return false;
    this.#count(old, -1);
    this.#count(task, 1);
    return isWanted(old) && !isWanted(task);
  }
  /** Returns the number of the service's active tasks. */
  activeOf(serviceId: string): number {
    return this.#tally.activeOf(serviceId)?.get(this) ?? 0;
  }
  isPortTaken(port: PortConfig): boolean {
    const [anywhere, there] = portKeys(port);
    if (isEveryAddress(port.host_ip)) return this.#ports.has(anywhere);
    return this.#ports.has(there) || this.#ports.has(portKeys({ ...port, host_ip: '' })[1]);
  }
  /** Returns the node's tasks that have mounts. Their statuses may be out of date. */
  tasksWithMounts(): Iterable<Task> {
    return this.#withMounts.values();
  }
  /** Returns the generic resources that the task would get here. The node must have room for it. */
  assign(task: Task): GenericResource[] {
    const reservations = task.spec.resources?.reservations;
    return reservations ? this.generic.choose(reservations) : [];
  }
  #count(task: Task, sign: 1 | -1): void {
    const reservations = task.spec.resources?.reservations;
    this.#reservedCpus += sign * (reservations?.nano_cpus ?? 0);
    this.#reservedMemory += sign * (reservations?.memory_bytes ?? 0);
    this.generic.count(task.assigned_generic_resources, sign);
    for (const key of hostPorts(task).flatMap(portKeys)) {
      const holders = (this.#ports.get(key) ?? 0) + sign;
      if (holders === 0) this.#ports.delete(key);
      else this.#ports.set(key, holders);
    }
    if (sign < 0) this.#withMounts.delete(task.id);
    else if (task.spec.container_spec.mounts.length > 0) this.#withMounts.set(task.id, task);
    if (!isWanted(task)) return;
    this.activeTasks += sign;
    this.#tally.count(task.service_id, this, sign);
  }
}

/**
 * Whether both values of a task use the same resources. This fast check is true for nearly every change of a placed
 * task, since most changes only concern its state. It may return false when it cannot tell.
 */
function takesTheSame(old: Task, task: Task): boolean {
  return (
    old.spec === task.spec &&
    old.service_id === task.service_id &&
    isWanted(old) === isWanted(task) &&
    old.ports.length + task.ports.length === 0 &&
    old.assigned_generic_resources.length + task.assigned_generic_resources.length === 0
  );
}

/** Returns the task's fixed host-mode ports, which only one task on a node can have. */
export function hostPorts(task: Task): PortConfig[] {
  return task.ports.filter((port) => port.publish_mode === 'host' && port.published_port !== 0);
}

/** Returns the keys of the port alone, and of the port at its address. */
function portKeys({ published_port, protocol, host_ip }: PortConfig): [string, string] {
  const key = `${published_port}/${protocol}`;
  return [key, `${key} at ${isEveryAddress(host_ip) ? '' : host_ip}`];
}
