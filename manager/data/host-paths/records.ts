/**
 * Computes `Node.host_paths`, the record of what each node has at the host paths that tasks bind-mount. The inputs are
 * the stored tasks, and the nodes' answers when the leader asks them about these paths. An entry's `content` is what
 * the node has reported, `written` says that a task has written there, and `services` lists the services that have
 * their data there. Pure.
 */
import { limits } from '../../../lib/limits.js';
import { listHostBinds, mustFollowData } from '../../../model/host-paths/binds.js';
import { UNKNOWN_PATH_STATE, type HostPathState } from '../../../model/host-paths/calls.js';
import {
  computeMinQueryVersion,
  findHostPathEntry,
  isMissingOrEmpty,
  isKnownNonEmpty,
} from '../../../model/host-paths/entries.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { HostPath, Node, Task } from '../../../proto/types.js';
import { hasStarted } from '../../rules/volumes/find.js';
import { findLastWriter } from '../../rules/volumes/host-path-homes.js';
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

/** Records that a task has written to a path. If `service` is set, the data there belongs to that service. */
interface PathWrite {
  path: string;
  service: string | undefined;
}

/** Collects which host paths the stored tasks mount and have written to. */
export class HostPathUsage {
  readonly #view: StoreView;
  /** Keyed by the id of the only node that matters (or "" for all nodes), and then by path. */
  readonly #needs = new Map<string, Map<string, HostPathNeed>>();
  /** Keyed by node id. */
  readonly #writes = new Map<string, PathWrite[]>();
  /** The paths to which tasks may still write, keyed by node id. */
  readonly #openPaths = new Map<string, Set<string>>();
  /** The node with the data, by path and then by service name, for services that have their data on one node. */
  readonly #dataNodes = new Map<string, Map<string, string>>();

  constructor(view: StoreView) {
    this.#view = view;
  }

  add(task: Task): void {
    const service = this.#view.services.get(task.service_id);
    for (const bind of listHostBinds(task)) {
      const { path } = bind;
      if (isDesiredToRun(task)) this.#addNeed(task, path);
      if (!bind.writes || !hasStarted(task)) continue;
      if (!isTerminal(task.status.state)) this.#openPaths.getOrInsertComputed(task.node_id, () => new Set()).add(path);
      const isPinnedToData = service !== undefined && mustFollowData(service.spec, bind, task);
      // For a service that must run where its data is, only the task that last wrote to the path counts. For other
      // services, only tasks that have not terminated count. Otherwise an older task could bring back a record that was
      // dropped.
      const isRelevant = isPinnedToData
        ? findLastWriter(this.#view, service, path) === task
        : !isTerminal(task.status.state);
      if (!isRelevant) continue;
      const ownerServiceName = isPinnedToData || isDesiredToRun(task) ? service?.spec.name : undefined;
      this.#writes.getOrInsert(task.node_id, []).push({ path, service: ownerServiceName });
      if (isPinnedToData)
        this.#dataNodes.getOrInsertComputed(path, () => new Map()).set(task.service_name, task.node_id);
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
    const entries = new Map(node.host_paths.map((entry) => [entry.path, entry]));
    for (const [path, answer] of answers)
      entries.set(path, applyAnswer(node, path, answer, needs.get(path)?.specVersion ?? 0));
    for (const { path, service } of this.#writes.get(node.id) ?? []) {
      const entry = entries.get(path) ?? createBlankEntry(path);
      const isNew = service !== undefined && !entry.services.includes(service);
      entries.set(path, { ...entry, written: true, services: isNew ? [...entry.services, service] : entry.services });
    }
    const allEntries = [...entries.values()].map((entry) => ({
      ...entry,
      services: this.#listPathServices(node, entry),
    }));
    const hasService = ({ services }: HostPath): boolean => services.some((name) => this.#view.services.byName(name));
    // A task may have filled the folder since any earlier answer.
    const isProvenEmpty = (entry: HostPath): boolean =>
      answers.has(entry.path) && isMissingOrEmpty(entry) && !this.#openPaths.get(node.id)?.has(entry.path);
    /**
     * Paths that no task needs now, but that a task has written to. A limited number is kept, first those whose service
     * still exists.
     */
    const unused = allEntries.filter(
      (entry) => !needs.has(entry.path) && entry.written && (!isProvenEmpty(entry) || hasService(entry)),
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

  /**
   * Returns the services with data at the path, without those that have moved to another node, and without the oldest
   * removed ones.
   */
  #listPathServices({ id }: Node, { path, services }: HostPath): string[] {
    const servicesOnNode = services.filter((name) => (this.#dataNodes.get(path)?.get(name) ?? id) === id);
    const forgotten = servicesOnNode
      .filter((name) => !this.#view.services.byName(name))
      .slice(0, -limits.volume_former_services_max);
    return servicesOnNode.filter((name) => !forgotten.includes(name));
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
export function applyAnswer(node: Node, path: string, answer: HostPathState, specVersion: number): HostPath {
  const last = findHostPathEntry(node, path) ?? createBlankEntry(path);
  const assumed: Partial<HostPathState> = last.written && isMissingOrEmpty(last) ? { content: 'files' } : {};
  const entry = { ...last, ...(answer.content === 'unknown' ? assumed : answer) };
  const asked_after = isKnownNonEmpty(entry)
    ? 0
    : Math.max(last.asked_after, computeMinQueryVersion(node, specVersion));
  return { ...entry, asked_after };
}
