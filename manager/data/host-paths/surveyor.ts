/**
 * The leader's loop that maintains `Node.host_paths`: a host path is the source of a bind mount, and the loop asks the
 * nodes what they have at those paths. It stores one entry for each path in the node's record, so that the scheduler
 * can place tasks where their folders are. README.md has its rules.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { forEachInSteps, runInSlices, mapInSteps } from '../../../lib/slices.js';
import { isFolderWritten } from '../../../model/dataset/writers.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { isPathEntryOutdated } from '../../../model/host-paths/entries.js';
import { isTerminal } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Task } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { canReportPaths } from '../../rules/volumes/host-path-placement.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { queryHostPaths, type HostPathFindings, type HostPathQuery } from './query-nodes.js';
import { HostPathUsage } from './records.js';

/**
 * The loop's work queue has a single key, so that the answers of all nodes are stored together. Otherwise the node that
 * answers first would get all tasks.
 */
const ONLY_KEY = '';

export class HostPathSurveyor extends KeyedLoop<LoopOptions & { callNode: CallNode }> {
  readonly name = 'host-path-surveyor';
  /** Nodes whose answers may be out of date. */
  readonly #staleNodeIds = new Set<string>();
  /** Whether the last reconciliation found any host path in a task or in a node's record. Most clusters have none. */
  #hasHostPaths = false;
  /**
   * `at`: when to next poll the host paths that tasks are waiting for, or 0 for at once. `pause`: the delay until the
   * poll after that.
   */
  #poll = { at: 0, pause: 0 };
  /** When to ask again about the paths that tasks have written to, or whose content is unknown. */
  #recheckAt: Millis = 0;

  protected enqueueAll(): void {
    this.#recheckAt = 0;
    this.#pollSoon();
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) => {
      if (!this.#hasHostPaths) return;
      const old = event.action === 'update' ? event.old : undefined;
      if (!old || hasRestarted(old, event.object)) this.#markStale(event.object.id);
      else if (old.spec_version?.index !== event.object.spec_version?.index) this.enqueue(ONLY_KEY);
    },
    service: () => this.#hasHostPaths && this.#pollSoon(),
    volume: (event) => {
      const { host_folder, generation, node_id } = event.object;
      // A restore has created or filled the path.
      if (host_folder && event.action === 'update' && event.old.generation !== generation) this.#markStale(node_id);
    },
    stack_revision: () => this.#hasHostPaths && this.#pollSoon(),
    task: (event) => {
      const task = event.object;
      if (listHostBinds(task).length === 0) return;
      if (event.action !== 'update') return this.enqueue(ONLY_KEY);
      const { status, desired_state } = event.old;
      if (status.state !== task.status.state && mayHaveChangedPaths(task)) this.#markStale(task.node_id);
      else if (status.reason_code !== task.status.reason_code) this.#pollSoon();
      else if (status.state !== task.status.state || desired_state !== task.desired_state) this.enqueue(ONLY_KEY);
    },
  };
  #markStale(nodeId: string): void {
    this.#staleNodeIds.add(nodeId);
    this.enqueue(ONLY_KEY);
  }
  #pollSoon(): void {
    this.#poll = { at: 0, pause: limits.host_path_poll_first_ms };
    this.enqueue(ONLY_KEY);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    const { view } = store;
    this.#hasHostPaths = true; // so that the watches stay active
    const usage = new HostPathUsage(view);
    await runInSlices(
      forEachInSteps([...view.tasks.values()], (task) => usage.add(task)),
      clock,
    );
    const nodes = [...view.nodes.values()];
    const needs = nodes.flatMap((node) => [...usage.getNeeds(node).values()]);
    const queries = await this.#buildQueries(nodes, usage);
    await this.#storeEntries(usage, nodes, await queryHostPaths(this.options, queries, this.jobs.signal));

    this.#hasHostPaths = needs.length > 0 || [...view.nodes.values()].some(({ host_paths }) => host_paths.length > 0);
    if (!this.#hasHostPaths) return;
    const next = Math.min(this.#recheckAt, needs.some(({ isAwaited }) => isAwaited) ? this.#poll.at : Infinity);
    this.enqueueAfter(ONLY_KEY, Math.max(0, next - clock.monotonic()));
  }

  /** Returns which paths to ask each node about. A path `isAwaited` if a task cannot be placed until it is found. */
  async #buildQueries(nodes: readonly Node[], usage: HostPathUsage): Promise<HostPathQuery[]> {
    const { clock, store } = this.options;
    const { view } = store;
    const now = clock.monotonic();
    const [isPollDue, isRecheckDue] = [now >= this.#poll.at, now >= this.#recheckAt];
    const { pause } = this.#poll;
    if (isPollDue) this.#poll = { at: now + pause, pause: Math.min(1.25 * pause, limits.host_path_poll_max_ms) };
    if (isRecheckDue) this.#recheckAt = now + limits.host_path_recheck_ms;
    const stale = new Set(this.#staleNodeIds);
    this.#staleNodeIds.clear();
    const buildQuery = (node: Node): HostPathQuery => {
      const isStale = stale.has(node.id);
      const needed = [...usage.getNeeds(node)].filter(
        ([path, { specVersion, isAwaited }]) =>
          isStale || (isPollDue && isAwaited) || isPathEntryOutdated(node, path, specVersion),
      );
      // A path that the node has never reported may be a symbolic link to one of the needed paths.
      const recorded = node.host_paths.filter(({ path, content }) =>
        content === 'unknown'
          ? isStale || isRecheckDue || needed.length > 0
          : (isStale || isRecheckDue) && isFolderWritten(view, node, path),
      );
      return { node, paths: [...new Set([...needed.map(([path]) => path), ...recorded.map(({ path }) => path)])] };
    };
    const queries = await runInSlices(mapInSteps(nodes.filter(canReportPaths), buildQuery), clock);
    return queries.filter(({ paths }) => paths.length > 0);
  }

  /** `queriedNodes` are the nodes as they were before the queries. */
  async #storeEntries(usage: HostPathUsage, queriedNodes: readonly Node[], findings: HostPathFindings): Promise<void> {
    if (this.jobs.signal.aborted) return;
    const { store, clock } = this.options;
    // Only this loop writes the entries, so they can be computed from the node as it was.
    const decide = (node: Node) => ({ node, entries: usage.computeEntries(node, findings.get(node.id)) });
    const decided = await runInSlices(mapInSteps(queriedNodes, decide), clock);
    const changed = decided.filter(({ node, entries }) => !isSameMessage(entries, node.host_paths));
    await commitBatches(store, changed, (view, batch) =>
      batch.flatMap(({ node: { id }, entries }): StoreChange[] => {
        const node = view.nodes.get(id);
        return node ? [{ action: 'update', kind: 'node', object: { ...node, host_paths: entries } }] : [];
      }),
    );
  }
}

/**
 * Whether the node's host has rebooted, so that it may have other mounts, or the node's ability to report host paths
 * has changed.
 */
const hasRestarted = (old: Node, node: Node): boolean =>
  canReportPaths(old) !== canReportPaths(node) || old.description?.boot_id !== node.description?.boot_id;

/** Whether the task's new state means that the content of its paths may have changed. */
function mayHaveChangedPaths(task: Task): boolean {
  const { state } = task.status;
  if (state === 'rejected') return true;
  return (state === 'running' || isTerminal(state)) && listHostBinds(task).some(({ writes }) => writes);
}
