import type { Millis } from '../../../lib/clock.js';
import type { Task } from '../../../proto/types.js';

/**
 * The scheduler avoids nodes on which a service's tasks keep failing. A task's failure counts against its node for
 * FAILURE_WINDOW. After FAILURES_TOLERATED failures of one version of a service, the node is the last choice for that
 * version.
 */
const FAILURE_WINDOW: Millis = 5 * 60_000;
const FAILURES_TOLERATED = 5;

/** The time of a failure may lie in the future if the clock was set back. */
const isRecent = (at: Millis, now: Millis): boolean => Math.abs(now - at) < FAILURE_WINDOW;

/** Failures are grouped by service version, since tasks of the same version are likely to fail in the same way. */
const getVersionKey = (task: Task): string => `${task.service_id}@${task.spec_version.index}`;

/** The numbers by which nodes are ranked for a group of identical tasks, taken before the first task is placed. */
export interface SpreadStats<NodeKey> {
  /** Nodes with active tasks of the group's service, and their number. */
  readonly counts: ReadonlyMap<NodeKey, number>;
  /** Nodes where tasks of the group failed too often, and the number of failures. */
  readonly penalties: ReadonlyMap<NodeKey, number>;
}

/**
 * Counts each service's active tasks and recent failures on each node. All nodes of a cluster state share one counter,
 * so that no search over all nodes is necessary. Invariant: every count is above 0.
 */
export class TaskCounter<NodeKey> {
  readonly #active = new Map<string, Map<NodeKey, number>>();
  readonly #failures = new Map<string, Map<NodeKey, Millis[]>>();

  /** Returns the nodes with active tasks of the service, and their number. */
  getActiveCounts(serviceId: string): ReadonlyMap<NodeKey, number> | undefined {
    return this.#active.get(serviceId);
  }
  adjustCount(serviceId: string, node: NodeKey, delta: 1 | -1): void {
    const counts = this.#active.getOrInsertComputed(serviceId, () => new Map());
    const sum = (counts.get(node) ?? 0) + delta;
    if (sum > 0) counts.set(node, sum);
    else counts.delete(node);
    if (counts.size === 0) this.#active.delete(serviceId);
  }
  /** Records that the task failed on the node at `now`. */
  recordFailure(task: Task, node: NodeKey, now: Millis): void {
    for (const [version, nodes] of this.#failures) {
      for (const [failing, times] of nodes) if (!isRecent(times.at(-1) ?? 0, now)) nodes.delete(failing);
      if (nodes.size === 0) this.#failures.delete(version);
    }
    const nodes = this.#failures.getOrInsertComputed(getVersionKey(task), () => new Map());
    nodes.set(node, [...(nodes.get(node) ?? []).filter((at) => isRecent(at, now)), now]);
  }
  /** Returns a copy of the task counts of the task's service, and of the failure counts of its version. */
  getSpreadStats(task: Task, now: Millis): SpreadStats<NodeKey> {
    return { counts: new Map(this.#active.get(task.service_id)), penalties: this.#computePenalties(task, now) };
  }
  /** Returns the nodes where tasks of this version failed too often to be a coincidence, and the number of failures. */
  #computePenalties(task: Task, now: Millis): Map<NodeKey, number> {
    const penalties = new Map<NodeKey, number>();
    for (const [node, times] of this.#failures.get(getVersionKey(task)) ?? []) {
      const count = times.filter((at) => isRecent(at, now)).length;
      if (count >= FAILURES_TOLERATED) penalties.set(node, count);
    }
    return penalties;
  }
}
