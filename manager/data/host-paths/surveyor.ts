/**
 * The leader's loop that maintains `Node.host_paths`: it asks the nodes what they have at the sources of bind mounts,
 * so that the scheduler can place tasks where their folders are. README.md has its rules.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { eachInSteps, inSlices, mapInSteps } from '../../../lib/slices.js';
import { bindsOf } from '../../../model/host-paths/binds.js';
import { isOutdated, tracksHostPaths } from '../../../model/host-paths/entries.js';
import { isTerminal } from '../../../model/task/state.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Node, Task } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { canAnswer } from '../../rules/volumes/host-path-terms.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { askNodes, type Findings, type Question } from './ask.js';
import { Usage } from './records.js';

/** The loop has a single key. The answers of all nodes are stored together, or the fastest node would get all tasks. */
const ALL = '';

export class HostPathSurveyor extends KeyedLoop<LoopOptions & { callNode: CallNode }> {
  readonly name = 'host-path-surveyor';
  /** Nodes whose answers may be out of date. */
  readonly #stale = new Set<string>();
  /** Whether any task or node entry had a host path in the last run. In most clusters, none has. */
  #isInUse = false;
  /** When to poll the paths that tasks are waiting for, and the delay until the poll after that. */
  #poll = { at: 0, pause: 0 };
  #recheckAt: Millis = 0;

  protected enqueueAll(): void {
    this.#recheckAt = 0;
    this.#pollSoon();
  }
  protected readonly watches: Watches = {
    cluster: (event) => {
      if (event.action !== 'update' || event.old.feature_level !== event.object.feature_level) this.enqueueAll();
    },
    node: (event) => {
      if (!this.#isInUse) return;
      const old = event.action === 'update' ? event.old : undefined;
      if (!old || hasRestarted(old, event.object)) this.#askAgain(event.object.id);
      else if (old.spec_version?.index !== event.object.spec_version?.index) this.enqueue(ALL);
    },
    service: () => this.#isInUse && this.#pollSoon(),
    stack_revision: () => this.#isInUse && this.#pollSoon(),
    task: (event) => {
      const task = event.object;
      if (bindsOf(task).length === 0) return;
      if (event.action !== 'update') return this.enqueue(ALL);
      const { status, desired_state } = event.old;
      if (status.state !== task.status.state && tellsOfPaths(task)) this.#askAgain(task.node_id);
      else if (status.reason_code !== task.status.reason_code) this.#pollSoon();
      else if (status.state !== task.status.state || desired_state !== task.desired_state) this.enqueue(ALL);
    },
  };
  #askAgain(nodeId: string): void {
    this.#stale.add(nodeId);
    this.enqueue(ALL);
  }
  #pollSoon(): void {
    this.#poll = { at: 0, pause: limits.host_path_poll_first_ms };
    this.enqueue(ALL);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    const { view } = store;
    if (!tracksHostPaths(view.cluster())) return;
    this.#isInUse = true; // events during the run may matter
    const usage = new Usage(view);
    await inSlices(
      eachInSteps([...view.tasks.values()], (task) => usage.add(task)),
      clock,
    );
    const nodes = [...view.nodes.values()];
    const needs = nodes.flatMap((node) => [...usage.needsOf(node).values()]);
    const questions = await this.#questions(nodes, usage);
    await this.#record(usage, nodes, await askNodes(this.options, questions, this.jobs.signal));

    this.#isInUse = needs.length > 0 || [...view.nodes.values()].some(({ host_paths }) => host_paths.length > 0);
    if (!this.#isInUse) return;
    const next = Math.min(this.#recheckAt, needs.some(({ isAwaited }) => isAwaited) ? this.#poll.at : Infinity);
    this.enqueueAfter(ALL, Math.max(0, next - clock.monotonic()));
  }

  async #questions(nodes: readonly Node[], usage: Usage): Promise<Question[]> {
    const { clock } = this.options;
    const now = clock.monotonic();
    const [polls, rechecks] = [now >= this.#poll.at, now >= this.#recheckAt];
    const { pause } = this.#poll;
    if (polls) this.#poll = { at: now + pause, pause: Math.min(1.25 * pause, limits.host_path_poll_max_ms) };
    if (rechecks) this.#recheckAt = now + limits.host_path_recheck_ms;
    const stale = new Set(this.#stale);
    this.#stale.clear();
    const questionTo = (node: Node): Question => {
      const isStale = stale.has(node.id);
      const needed = [...usage.needsOf(node)].filter(
        ([path, { specVersion, isAwaited }]) => isStale || (polls && isAwaited) || isOutdated(node, path, specVersion),
      );
      const kept = node.host_paths.filter(
        ({ written, content }) => (isStale || rechecks) && (written || content === 'unknown'),
      );
      return { node, paths: [...new Set([...needed.map(([path]) => path), ...kept.map(({ path }) => path)])] };
    };
    const questions = await inSlices(mapInSteps(nodes.filter(canAnswer), questionTo), clock);
    return questions.filter(({ paths }) => paths.length > 0);
  }

  /** `queriedNodes` are the nodes as they were before the queries. */
  async #record(usage: Usage, asked: readonly Node[], findings: Findings): Promise<void> {
    if (this.jobs.signal.aborted) return;
    const { store, clock } = this.options;
    // Only this loop writes the entries, so they can be computed from the node as it was.
    const decide = (node: Node) => ({ node, entries: usage.entriesOf(node, findings.get(node.id)) });
    const decided = await inSlices(mapInSteps(asked, decide), clock);
    const changed = decided.filter(({ node, entries }) => !sameMessage(entries, node.host_paths));
    await commitBatches(store, changed, (view, batch) =>
      batch.flatMap(({ node: { id }, entries }): StoreChange[] => {
        const node = view.nodes.get(id);
        return node ? [{ action: 'update', kind: 'node', object: { ...node, host_paths: entries } }] : [];
      }),
    );
  }
}

/** Whether the node may have other mounts now, or can answer for the first time. */
const hasRestarted = (old: Node, node: Node): boolean =>
  canAnswer(old) !== canAnswer(node) || old.description?.boot_id !== node.description?.boot_id;

/** Whether the task's new state means that the content of its paths may have changed. */
function tellsOfPaths(task: Task): boolean {
  const { state } = task.status;
  if (state === 'rejected') return true;
  return (state === 'running' || isTerminal(state)) && bindsOf(task).some(({ writes }) => writes);
}
