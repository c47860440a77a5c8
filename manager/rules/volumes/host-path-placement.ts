/**
 * Decides how a task's bind mounts restrict its placement: each source path must exist on the node's host, and a task
 * must run where the data is that was written to such a path. Pure.
 *
 * Nodes report the state of these host paths. A path is `shared` if it is on a network file system. A bind `creates`
 * its path if the path is missing. "Sharers" are other services that mount the same path.
 * manager/data/host-paths/README.md has the full rules.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { locateHostPath } from '../../../model/dataset/reports.js';
import { hasChanged, listDirectoryUses } from '../../../model/dataset/use.js';
import { isFolderWritten, listDirectoryWriters } from '../../../model/dataset/writers.js';
import { listHostBinds, mustFollowData, type HostBind } from '../../../model/host-paths/binds.js';
import {
  getHostPathState,
  hasContent,
  isMissingOrEmpty,
  isPathEntryOutdated,
  mayReachSameData,
} from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { listVolumeBindings } from '../../../model/volume/binding.js';
import { listEnclosingRecordNames } from '../../../model/volume/host-folder.js';
import { findLostFolder } from '../../../model/volume/lost-folders.js';
import type { MountingTask } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { HostPath, Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isOnLostNode } from '../tasks/task.js';

export interface PathRequirement extends HostBind {
  /**
   * What the task needs at the path. `nodesWithPath` are the nodes with the path's data.
   * - `any`: the path only has to exist.
   * - `home`: the task needs the data on one of `nodesWithPath`.
   * - `copy`: a copy of that data is enough, since the task only reads, or its constraints exclude `nodesWithPath`.
   */
  needs: 'any' | 'home' | 'copy';
  nodesWithPath: readonly Node[];
}

/**
 * Why a node does not meet the requirement `term`: it lacks the path (`missing`), the data is on other nodes
 * (`elsewhere`), or it has only the empty mount point of a network file system (`unmounted`).
 */
export interface PathRejection {
  term: PathRequirement;
  cause: 'missing' | 'elsewhere' | 'unmounted';
}

/**
 * Returns undefined if the task has no bind mounts. A one-off task
 * (`task.run`) follows the data of the service from which it was started.
 */
export function findHostPathPlacement(task: Task, view: StoreView): HostPathPlacement | undefined {
  const binds = listHostBinds(task);
  if (binds.length === 0) return undefined;
  return new HostPathPlacement(view, task, view.services.get(task.run?.service_id ?? task.service_id), binds);
}

/**
 * Whether some node is about to be asked about the task's paths. Marking the task as unschedulable during that short
 * time would make an update or a drain act on outdated information.
 */
export function hasUncheckedPaths(task: Task, view: StoreView): boolean {
  const binds = listHostBinds(task);
  if (binds.length === 0) return false;
  const version = getTriggeringVersion(task, view);
  return listCandidateNodes(task, view).some(
    (node) => canReportPaths(node) && binds.some(({ path }) => isPathEntryOutdated(node, path, version)),
  );
}

/**
 * Returns the store version of the last change that led to the task: an update of its service, or the drain of the node
 * of the task that it `replaces`. A node's report on a host path is outdated if it is from before that version.
 */
export function getTriggeringVersion({ spec_version, replaces }: Task, view: StoreView): number {
  const vacatedNode = view.nodes.get(view.tasks.get(replaces)?.node_id ?? '');
  return Math.max(spec_version.index, vacatedNode?.spec_version?.index ?? 0);
}

/**
 * Returns the nodes whose paths matter to the task, or to its successor. A task of a global service (slot 0) has only
 * its own node.
 */
export const listCandidateNodes = ({ slot, node_id }: Task, view: StoreView): Node[] =>
  slot === 0 && node_id !== '' ? [view.nodes.get(node_id) ?? []].flat() : [...view.nodes.values()];

export class HostPathPlacement {
  readonly requirements: readonly PathRequirement[];
  readonly #view: StoreView;
  readonly #service: Service | undefined;
  /** The bind mounts for which the task must run where their data is. */
  readonly #dataBinds: readonly HostBind[];

  constructor(view: StoreView, task: MountingTask, service: Service | undefined, binds: readonly HostBind[]) {
    this.#view = view;
    this.#service = service;
    this.#dataBinds = binds.filter((bind) => service && mustFollowData(service.spec, bind, task));
    this.requirements = binds.map((bind) => ({
      ...bind,
      ...(service && this.#dataBinds.includes(bind)
        ? { ...this.#findDataRequirement(bind, service), creates: bind.creates && !awaitsRestore(view, service, bind) }
        : NO_DATA_NEEDED),
    }));
  }

  /** Objects of this class with the same key reject the same nodes, with the same messages. */
  get key(): string {
    const parts = this.requirements.map(({ path, creates, needs, nodesWithPath }) => [
      path,
      creates,
      needs,
      nodesWithPath.map(({ id }) => id),
    ]);
    return JSON.stringify([this.#dataBinds.length > 0 ? this.#service?.id : '', parts]);
  }

  listRejections(node: Node): PathRejection[] {
    return this.requirements.flatMap((term) => {
      const cause = this.#findRejectionCause(term, node);
      return cause ? [{ term, cause }] : [];
    });
  }
  allows(node: Node): boolean {
    return this.requirements.every((term) => !this.#findRejectionCause(term, node));
  }

  /**
   * Returns sets of nodes that take precedence over the scheduler's ranking, best first. A node must still pass
   * `allows`.
   */
  listPreferredNodeSets(): ReadonlySet<string>[] {
    const service = this.#service;
    if (!service || this.#dataBinds.length === 0) return [];
    const view = this.#view;
    const allowed = [...view.nodes.values()].filter((node) => this.allows(node));
    const isLocal = (node: Node, path: string): boolean => !getHostPathState(node, path).shared;
    const dataNodes = this.requirements.flatMap(({ path, nodesWithPath }) =>
      nodesWithPath.filter((node) => isLocal(node, path)),
    );
    const localBinds = this.#dataBinds.filter(({ path }) => allowed.some((node) => isLocal(node, path)));
    const sharers = localBinds.flatMap(({ path, writes }) =>
      listPathSharers(view, service, path).flatMap((sharer) => (writes || sharer.writes ? { ...sharer, path } : [])),
    );
    const sharerNodes = sharers.flatMap(({ service, path }) => findCurrentNode(view, service, path) ?? []);
    const suitableForSharers = sharers.reduce(
      (nodes, sharer) => nodes.filter(createSharerPredicate(sharer, view)),
      allowed,
    );
    const withContent = allowed.filter((node) =>
      localBinds.every(({ path }) => !isMissingOrEmpty(getHostPathState(node, path))),
    );
    // Each preference narrows what the earlier ones have left, unless it would leave nothing.
    const sets: Node[][] = [];
    for (const preferred of [dataNodes, sharerNodes, suitableForSharers, withContent]) {
      const before = sets[0] ?? allowed;
      const narrowed = before.filter((node) => preferred.includes(node));
      if (narrowed.length > 0 && (narrowed.length < before.length || (sets.length === 0 && preferred === dataNodes)))
        sets.unshift(narrowed);
    }
    return sets.map((nodes) => new Set(nodes.map(({ id }) => id)));
  }

  /**
   * Finds the nodes with a path's data. A task that only reads needs a copy of what other services write. For a task
   * that writes, the first match wins: the service's own data, then the data of other services that write there, then
   * any data at the path.
   */
  #findDataRequirement({ path, writes }: HostBind, service: Service): Pick<PathRequirement, 'needs' | 'nodesWithPath'> {
    const view = this.#view;
    const homes = listDirectoryWriters(view, locateHostPath(path)).filter(({ home }) => home === 'current');
    const records = listEnclosingRecordNames(path).flatMap((name) => [...view.volumes.byName(name)]);
    const listHomes = (owner: Service): Node[] => {
      const restored = records
        .filter(({ host_folder }) => host_folder?.arriving_services.includes(owner.spec.name))
        .flatMap(({ node_id }) => view.nodes.get(node_id) ?? []);
      if (restored.length > 0) return restored;
      const stored = homes.flatMap((home) => (home.service === owner.spec.name && view.nodes.get(home.node_id)) || []);
      return stored.length > 0 ? stored : [findCurrentNode(view, owner, path) ?? []].flat();
    };
    const listSharerHomes = (includesJobs: boolean): Node[] =>
      listPathSharers(view, service, path).flatMap((other) =>
        other.writes && (includesJobs || !isJob(other.service.spec)) ? listHomes(other.service) : [],
      );
    const toTerm = (needs: PathRequirement['needs'], nodes: readonly Node[]) => {
      const nodesWithPath = [...new Set(nodes)].filter((node) => fitsPlacement(node, service));
      return nodesWithPath.length > 0 ? { needs, nodesWithPath } : undefined;
    };
    if (!writes) return toTerm('copy', listSharerHomes(true)) ?? NO_DATA_NEEDED;

    // A job works on the data of a service, even after that data has moved.
    const own = (isJob(service.spec) && toTerm('home', listSharerHomes(false))) || toTerm('home', listHomes(service));
    if (own) return own;
    const excluded = listHomes(service).filter(
      (node) => !canReportPaths(node) || !isMissingOrEmpty(getHostPathState(node, path)),
    );
    if (excluded.length > 0) return { needs: 'copy', nodesWithPath: excluded };
    const filled = [...view.nodes.values()].filter(
      (node) => holdsData(view, node, path) && fitsPlacement(node, service),
    );
    // In a new swarm, only the nodes remember the service.
    const lastChanged = listDirectoryUses(view, locateHostPath(path))
      .filter((use) => use.owner === service.spec.name && hasChanged(use))
      .sort((a, b) => b.change_epoch - a.change_epoch)
      .flatMap((use) => filled.filter(({ id }) => id === use.node_id));
    return (
      toTerm('home', listSharerHomes(true)) ??
      toTerm('home', lastChanged.slice(0, 1)) ??
      toTerm(
        'home',
        filled.filter(({ id }) => homes.some(({ node_id }) => node_id === id)),
      ) ??
      toTerm('home', filled) ??
      NO_DATA_NEEDED
    );
  }

  #findRejectionCause(
    { path, creates, writes, needs, nodesWithPath }: PathRequirement,
    node: Node,
  ): PathRejection['cause'] | undefined {
    const pathState = getHostPathState(node, path);
    const isMissing = pathState.content === 'missing' && !creates;
    if (needs === 'any') return isMissing ? 'missing' : undefined;
    if (nodesWithPath.some(({ id }) => id === node.id)) {
      if (isMissingOrEmpty(pathState) && !pathState.shared && this.#isMountedOnOtherNode(path)) return 'unmounted';
      return isMissing ? 'missing' : undefined;
    }
    // Decide whether the folder on this node counts as a copy. For a task that writes, any content counts: such a task
    // needs a copy only when its constraints exclude the data's nodes, so the user has chosen this node. For a task
    // that only reads, a folder that a task has written to does not count, since it may be an outdated leftover.
    const isLeftover = (entry: HostPath): boolean =>
      (entry.real_path || entry.path) === (pathState.real_path || path) &&
      isFolderWritten(this.#view, node, entry.path);
    const isCopy = needs === 'copy' && !isMissingOrEmpty(pathState) && (writes || !node.host_paths.some(isLeftover));
    if (!isCopy && !nodesWithPath.some((home) => mayReachSameData(getHostPathState(home, path), pathState)))
      return 'elsewhere';
    return isMissing ? 'missing' : undefined;
  }

  /**
   * Whether some node that suits the service has a network file system with content at the path. An empty folder on
   * another node is then probably just a mount point that was not mounted after a reboot.
   */
  #isMountedOnOtherNode(path: string): boolean {
    return [...this.#view.nodes.values()].some((node) => {
      const pathState = getHostPathState(node, path);
      return pathState.shared && hasContent(pathState) && this.#service && fitsPlacement(node, this.#service);
    });
  }
}

/** An empty folder would hide the loss, and its backups would let those with the data expire. */
const awaitsRestore = (view: StoreView, { spec }: Service, { path }: HostBind): boolean =>
  findLostFolder({ service_name: spec.name }, path, view)?.host_folder?.is_written ?? false;

const NO_DATA_NEEDED = { needs: 'any', nodesWithPath: [] } as const;

/** Whether the node has data at the path. Its last report may be older than what a task wrote there. */
export function holdsData(view: StoreView, node: Node, path: string): boolean {
  const state = getHostPathState(node, path);
  return (
    hasContent(state) || ((!canReportPaths(node) || !isMissingOrEmpty(state)) && isFolderWritten(view, node, path))
  );
}

/**
 * Returns the node of the service's task with the path, which has no home there until it starts. A task does not count
 * if its node was lost before it accepted the task.
 */
function findCurrentNode(view: StoreView, { id }: Service, path: string): Node | undefined {
  const isPlaced = (task: Task): boolean =>
    isDesiredToRun(task) &&
    occupiesNode(task) &&
    (task.status.state !== 'assigned' || !isOnLostNode(task, view)) &&
    listHostBinds(task).some((bind) => bind.path === path);
  return view.nodes.get([...view.tasks.byService(id)].findLast(isPlaced)?.node_id ?? '');
}

/** Another service that mounts the same host path, and whose tasks must run on the node that has the path's data. */
interface PathSharer {
  service: Service;
  /** The task that the service would create now. */
  task: MountingTask;
  writes: boolean;
}

const listPathSharers = (view: StoreView, own: Service, path: string): PathSharer[] =>
  [...view.services.values()].flatMap((service) => {
    if (service.id === own.id || service.spec.task_template.container_spec.mounts.length === 0) return [];
    const task = buildFirstSlotTask(service.spec, service.id);
    const bind = listHostBinds(task).find((each) => each.path === path);
    return bind && mustFollowData(service.spec, bind, task) ? [{ service, task, writes: bind.writes }] : [];
  });

/** Another service that writes to a folder without data, and the nodes on which it lacks its other folders. */
export interface SharerConflict {
  serviceName: string;
  path: string;
  nodeIds: string[];
}

/**
 * Returns where the task must not be the first to write to a folder. The folder's other writers would have to follow
 * it, and could not start until a user has copied their other folders by hand. Returns nothing if no node suits all
 * these services, since waiting would not help then.
 */
export function listSharerConflicts(task: Task, placement: HostPathPlacement, view: StoreView): SharerConflict[] {
  const service = view.services.get(task.service_id);
  if (!service) return [];
  const nodes = [...view.nodes.values()];
  const newBinds = placement.requirements.filter(
    (bind) => bind.writes && bind.needs === 'any' && mustFollowData(service.spec, bind, task),
  );
  const conflicts = newBinds.flatMap(({ path }) =>
    listPathSharers(view, service, path).flatMap((sharer) => {
      const other = new HostPathPlacement(view, sharer.task, sharer.service, listHostBinds(sharer.task));
      if (!sharer.writes || other.requirements.some((term) => term.path === path && term.needs !== 'any')) return [];
      const conflicting = nodes.filter(
        (node) =>
          fitsPlacement(node, sharer.service) &&
          !getHostPathState(node, path).shared &&
          other.listRejections(node).some(({ term, cause }) => term.needs === 'home' && cause === 'elsewhere'),
      );
      if (conflicting.length === 0) return [];
      const predicates = [sharer, { service, task }].map((each) => createSharerPredicate(each, view));
      if (!nodes.some((node) => predicates.every((suits) => suits(node)))) return [];
      return { serviceName: sharer.service.spec.name, path, nodeIds: conflicting.map(({ id }) => id) };
    }),
  );
  if (conflicts.length < 2) return conflicts;
  const freeNodes = nodes.filter(({ id }) => !conflicts.some(({ nodeIds }) => nodeIds.includes(id)));
  return freeNodes.some(createSharerPredicate({ service, task }, view)) ? conflicts : [];
}

/** Returns a predicate for whether a service's constraints, volumes and paths would let it run on a node. */
function createSharerPredicate(
  { service, task }: Pick<PathSharer, 'service' | 'task'>,
  view: StoreView,
): (node: Node) => boolean {
  const placement = new HostPathPlacement(view, task, service, listHostBinds(task));
  const volumes = listVolumeBindings(task, service, view).flatMap(({ volume }) => (volume?.has_data ? volume : []));
  return (node) =>
    fitsPlacement(node, service) && placement.allows(node) && volumes.every(({ node_id }) => node_id === node.id);
}

/** Describes why one node is rejected, for `task why` and similar output. */
export function describePathRejection({ term: { path, needs, nodesWithPath }, cause }: PathRejection): string {
  if (cause === 'missing') return `it has no ${path}`;
  if (cause === 'unmounted') return `it lacks the network file system that other nodes have at ${path}`;
  const where = `the data in ${path} is on ${formatShortList(nodesWithPath.map(getNodeName).sort())}`;
  return needs === 'copy' ? `${where}, and this node has no copy` : where;
}

export const canReportPaths = (node: Node): boolean => node.status.state === 'ready';
