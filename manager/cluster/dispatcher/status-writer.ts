import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { isAtLeast, isSelfTerminated } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { AttachedContainer, NodeDescription, NodeStatus, Task, TaskStatus } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { AttachedContainerFilter } from '../../rules/networks/attached-containers.js';
import { beginDraining, recordCutRequests } from '../../rules/placement/draining.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

export interface NodePatch {
  status?: Partial<NodeStatus>;
  description?: NodeDescription;
  /** The standalone containers on the node that are attached to overlay networks. */
  attached?: AttachedContainer[];
}

/** What a proxy reports of the open requests of a task that is to stop. */
type RequestFate = 'long' | 'cut';

type StatusUpdate =
  | { kind: 'task'; nodeId: string; taskId: string; status: TaskStatus }
  | { kind: 'requests'; taskId: string; fate: RequestFate; now: Millis }
  | { kind: 'node'; nodeId: string; patch: NodePatch };

interface QueueEntry {
  update: StatusUpdate;
  stored: Promise<void>;
  resolve: () => void;
  reject: (error: unknown) => void;
}

/**
 * Writes the task and node statuses that agents report to the cluster store. Reports that arrive during a transaction
 * share the next one, across all sessions. Of two reports about the same object, the later one counts.
 */
export class StatusWriter {
  readonly #store: Store;
  readonly #log: Log;
  readonly #queue = new Map<string, QueueEntry>();
  #flushing: Promise<void> | undefined;
  #stopped = false;

  constructor(store: Store, log: Log) {
    this.#store = store;
    this.#log = log;
  }
  /**
   * Resolves when the status, or a later one of the same task, is stored or was dropped by the checks in
   * `#applyStatus`.
   */
  writeTaskStatus(nodeId: string, taskId: string, status: TaskStatus): Promise<void> {
    const key = `task ${taskId} of ${nodeId}`;
    const queued = this.#queue.get(key)?.update;
    if (queued?.kind === 'task' && !isAtLeast(status.state, queued.status.state)) return this.#enqueue(key, queued);
    return this.#enqueue(key, { kind: 'task', nodeId, taskId, status });
  }
  /** Resolves when the task is marked, or needs no mark. */
  writeRequestFate(taskId: string, fate: RequestFate, now: Millis): Promise<void> {
    return this.#enqueue(`requests of ${taskId}`, { kind: 'requests', taskId, fate, now });
  }
  /** Resolves when the patch is stored, or the node no longer exists. */
  writeNodePatch(nodeId: string, patch: NodePatch): Promise<void> {
    const key = `node ${nodeId}`;
    const queued = this.#queue.get(key)?.update;
    const before = queued?.kind === 'node' ? queued.patch : {};
    const status = { ...before.status, ...patch.status };
    return this.#enqueue(key, { kind: 'node', nodeId, patch: { ...before, ...patch, status } });
  }
  /** Rejects what is still queued, and resolves when no write is running. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const error = swarmError('RAFT_NOT_LEADER', { hint: '' });
    for (const entry of this.#queue.values()) entry.reject(error);
    this.#queue.clear();
    await this.#flushing;
  }
  #enqueue(key: string, update: StatusUpdate): Promise<void> {
    if (this.#stopped) return Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' }));
    const queued = this.#queue.get(key);
    if (queued) queued.update = update;
    const entry = queued ?? createQueueEntry(update);
    this.#queue.set(key, entry);
    this.#flushing ??= this.#flush();
    return entry.stored;
  }
  async #flush(): Promise<void> {
    await Promise.resolve(); // collects what else arrives in this turn
    while (this.#queue.size > 0) {
      const batch = [...this.#queue].slice(0, limits.transaction_changes_max);
      for (const [key] of batch) this.#queue.delete(key);
      const entries = batch.map(([, entry]) => entry);
      try {
        await commitBatches(this.#store, entries, (view, slice) => this.#buildChanges(view, slice));
        for (const entry of entries) entry.resolve();
      } catch (error) {
        for (const entry of entries) entry.reject(error);
      }
    }
    this.#flushing = undefined;
  }
  #buildChanges(view: StoreView, entries: readonly QueueEntry[]): StoreChange[] {
    const filter = new AttachedContainerFilter(view);
    // A task's own node and a proxy may both report on it. The second change builds on the first, and replaces it.
    const tasks = new Map<string, Task>();
    const changes: StoreChange[] = [];
    for (const { update } of entries) {
      if (update.kind === 'node') {
        const change = buildNodeChange(view, update.nodeId, update.patch, filter);
        if (change) changes.push(change);
        continue;
      }
      const task = tasks.get(update.taskId) ?? view.tasks.get(update.taskId);
      const changed =
        task && (update.kind === 'task' ? this.#applyStatus(task, update) : applyRequestFate(task, update, view));
      if (changed) tasks.set(changed.id, changed);
    }
    for (const object of tasks.values()) changes.push({ action: 'update', kind: 'task', object });
    return changes;
  }
  #applyStatus(task: Task, update: { nodeId: string; status: TaskStatus }): Task | undefined {
    if (task.node_id !== update.nodeId) {
      this.#log.warn(
        { node: update.nodeId, task: task.id, owner: task.node_id },
        "a node reported the status of another node's task",
      );
      return undefined;
    }
    // Agents may repeat reports. So one that is older than what is stored is not an error.
    if (!isAtLeast(update.status.state, task.status.state)) return undefined;
    // Only the scheduler assigns a task, since the store may refuse that, and with it the reports of all nodes.
    if (update.status.state === 'assigned' && task.status.state !== 'assigned') return undefined;
    // The managers' reason for stopping a task stays until its node reports one.
    const isStopping = isAtLeast(task.desired_state, 'shutdown');
    const { err, reason_code } = isStopping && update.status.err === '' ? task.status : update.status;
    // `unheard` is a flag that marks a task whose node or engine was down. If the task has exited meanwhile, the flag
    // stays set (or the report sets it), since the task was then lost with the node. Otherwise it stays set only while
    // the node keeps traffic away from the task (`withdrawn`).
    const hasExited = isSelfTerminated(update.status.state);
    const unheard = hasExited
      ? task.status.unheard || update.status.unheard
      : task.status.unheard && update.status.withdrawn;
    const status = { ...toShutdownIfRequested(task, update.status), err, reason_code, unheard, awaited_services: [] };
    if (isSameMessage(task.status, status)) return undefined;
    const oom_killed_at = status.oom_kills > task.status.oom_kills ? '' : task.oom_killed_at; // "": the store fills in the current time
    return { ...task, status, oom_killed_at };
  }
}

const applyRequestFate = (
  task: Task,
  { fate, now }: { fate: RequestFate; now: Millis },
  view: StoreView,
): Task | undefined => (fate === 'long' ? beginDraining(task, { view, now }) : recordCutRequests(task, view));

/**
 * Returns `reported`, but with the state `shutdown` if the task's exit must not count as a failure, for an update or
 * for the restart policy. There are two such cases:
 * - The task was asked to stop before it exited. Its node may report another terminal state, since the request may
 *   still have been in flight.
 * - A rolling update has created the task in advance, and has not reached its slot yet (`prepared_ahead`). When the
 *   update reaches the slot, it creates another task.
 *
 * A job's task that has completed its work still counts as complete.
 */
function toShutdownIfRequested(task: Task, reported: TaskStatus): TaskStatus {
  const wasStopRequested = isAtLeast(task.desired_state, 'shutdown') && !isSelfTerminated(task.status.state);
  if (!(wasStopRequested || task.prepared_ahead) || !isSelfTerminated(reported.state)) return reported;
  if (task.job_iteration !== null && reported.state === 'complete') return reported;
  return { ...reported, state: 'shutdown', message: 'shutdown' };
}

function buildNodeChange(
  view: StoreView,
  nodeId: string,
  patch: NodePatch,
  filter: AttachedContainerFilter,
): StoreChange | undefined {
  const node = view.nodes.get(nodeId);
  if (!node) return undefined;
  const status = { ...node.status, ...patch.status };
  // For a manager, use its advertised address. The address from its session may be outdated, if the session began
  // before the other managers knew the new one.
  if (node.manager_status?.addr) status.addr = parseAddr(node.manager_status.addr).host;
  if (node.status.state === 'down' && status.state === 'down') status.down_since = node.status.down_since;
  if (status.state !== 'down') status.has_left = false; // a node that is up has not left after all
  const description = patch.description ?? node.description;
  const attached = patch.attached ? filter.accept(node, patch.attached) : node.attached;
  const isUnchanged =
    isSameMessage(status, node.status) &&
    isSameMessage(description, node.description) &&
    isSameMessage(attached, node.attached);
  return isUnchanged
    ? undefined
    : { action: 'update', kind: 'node', object: { ...node, status, description, attached } };
}

function createQueueEntry(update: StatusUpdate): QueueEntry {
  let resolve: () => void = () => {};
  let reject: (error: unknown) => void = () => {};
  const stored = new Promise<void>((onStored, onError) => {
    resolve = onStored;
    reject = onError;
  });
  return { update, stored, resolve, reject };
}
