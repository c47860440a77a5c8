/**
 * Computes `Node.host_paths`, the record of what each node has at the host paths that tasks bind-mount. The inputs are
 * the stored tasks and datasets, and the nodes' answers when the leader asks them about these paths. Pure.
 */
import { limits } from '../../../lib/limits.js';
import { isFolderWritten, listFolderOwners } from '../../../model/dataset/writers.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { UNKNOWN_PATH_STATE, type HostPathState } from '../../../model/host-paths/calls.js';
import {
  computeMinQueryVersion,
  findHostPathEntry,
  isMissingOrEmpty,
  isKnownNonEmpty,
} from '../../../model/host-paths/entries.js';
import { getTaskReason } from '../../../model/reasons.js';
import { hasStarted, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { HostPath, Node, Task } from '../../../proto/types.js';
import { getTriggeringVersion } from '../../rules/volumes/host-path-placement.js';
import type { StoreView } from '../../store/types.js';

/** Says that the leader needs to know what a node has at a host path, because a task mounts that path. */
export interface HostPathNeed {
  /**
   * The raft index of the latest change that led to a task that mounts the path. A node's answer counts only if it is
   * newer.
   */
  specVersion: number;
  /** Whether such a task cannot start until its paths have been looked up. */
  isAwaited: boolean;
}

/** Collects which host paths the stored tasks mount. */
export class HostPathUsage {
  readonly #view: StoreView;
  /** Keyed by the id of the only node that matters (or "" for all nodes), and then by path. */
  readonly #needs = new Map<string, Map<string, HostPathNeed>>();
  /** The paths to which tasks may still write, keyed by node id. */
  readonly #openPaths = new Map<string, Set<string>>();

  constructor(view: StoreView) {
    this.#view = view;
  }

  add(task: Task): void {
    for (const { path, writes } of listHostBinds(task)) {
      if (isDesiredToRun(task)) this.#addNeed(task, path);
      if (writes && hasStarted(task) && !isTerminal(task.status.state))
        this.#openPaths.getOrInsertComputed(task.node_id, () => new Set()).add(path);
    }
  }

  /** Returns the paths that the node must be asked about. */
  getNeeds({ id }: Node): Map<string, HostPathNeed> {
    const needs = new Map(this.#needs.get(''));
    for (const [path, need] of this.#needs.get(id) ?? []) needs.set(path, mergeNeeds(need, needs.get(path)));
    return needs;
  }

  /** Returns the node's new entries. `answers` are what it has just reported, if it was asked. */
  computeEntries(node: Node, answers: ReadonlyMap<string, HostPathState> = new Map()): HostPath[] {
    const needs = this.getNeeds(node);
    const view = this.#view;
    // A task may have started on a node that has never answered.
    const blanks = [...(this.#openPaths.get(node.id) ?? [])].map(createBlankEntry);
    const entries = new Map([...blanks, ...node.host_paths].map((entry) => [entry.path, entry]));
    for (const [path, answer] of answers)
      entries.set(path, applyAnswer(view, node, path, answer, needs.get(path)?.specVersion ?? 0));
    const allEntries = [...entries.values()];
    const hasService = ({ path }: HostPath): boolean =>
      listFolderOwners(view, node, path).some((name) => view.services.byName(name));
    // A task may have filled the folder since any earlier answer.
    const isProvenEmpty = (entry: HostPath): boolean =>
      answers.has(entry.path) && isMissingOrEmpty(entry) && !this.#openPaths.get(node.id)?.has(entry.path);
    /**
     * Paths that no task needs now, but that a task has written to. A limited number is kept, first those whose service
     * still exists.
     */
    const unused = allEntries.filter(
      (entry) =>
        !needs.has(entry.path) &&
        isFolderWritten(view, node, entry.path) &&
        (!isProvenEmpty(entry) || hasService(entry)),
    );
    unused.sort((a, b) => Number(hasService(b)) - Number(hasService(a)));
    return [...allEntries.filter(({ path }) => needs.has(path)), ...unused.slice(0, limits.host_paths_unused_max)].sort(
      (a, b) => (a.path < b.path ? -1 : 1),
    );
  }

  /**
   * Records that the path must be looked up: on all nodes, or for a task of a global service (slot 0) only on its own.
   */
  #addNeed(task: Task, path: string): void {
    const reason = getTaskReason(task.status);
    const need = {
      specVersion: getTriggeringVersion(task, this.#view),
      isAwaited: reason === 'awaits_path' || reason === 'awaits_volume',
    };
    const needs = this.#needs.getOrInsertComputed(task.slot === 0 ? task.node_id : '', () => new Map());
    needs.set(path, mergeNeeds(need, needs.get(path)));
  }
}

const mergeNeeds = (need: HostPathNeed, other: HostPathNeed | undefined): HostPathNeed => ({
  specVersion: Math.max(need.specVersion, other?.specVersion ?? 0),
  isAwaited: need.isAwaited || (other?.isAwaited ?? false),
});

const createBlankEntry = (path: string): HostPath => ({
  path,
  ...UNKNOWN_PATH_STATE,
  real_path: '',
  written: false,
  services: [],
  asked_after: 0,
});

/**
 * Returns the node's entry for the path after an answer. If the answer is `unknown`, the previous content is kept,
 * except that an empty folder that a task writes to is assumed to have files by now.
 *
 * `asked_after` says how recent the answer is: the node was asked after this raft index. It is 0 if the path has
 * content.
 */
export function applyAnswer(
  view: StoreView,
  node: Node,
  path: string,
  answer: HostPathState,
  specVersion: number,
): HostPath {
  const last = findHostPathEntry(node, path) ?? createBlankEntry(path);
  const assumed: Partial<HostPathState> =
    isMissingOrEmpty(last) && isFolderWritten(view, node, path) ? { content: 'files' } : {};
  const entry = { ...last, ...(answer.content === 'unknown' ? assumed : answer) };
  const asked_after = isKnownNonEmpty(entry)
    ? 0
    : Math.max(last.asked_after, computeMinQueryVersion(node, specVersion));
  return { ...entry, asked_after };
}

/** Returns the node as responses have it. Clients have no datasets, and warn about the folders that tasks would leave. */
export function withFolderWriters(view: StoreView, node: Node): Node {
  if (node.host_paths.length === 0) return node;
  const host_paths = node.host_paths.map((entry) => ({
    ...entry,
    written: isFolderWritten(view, node, entry.path),
    services: listFolderOwners(view, node, entry.path),
  }));
  return { ...node, host_paths };
}
