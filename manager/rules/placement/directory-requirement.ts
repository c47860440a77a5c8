/**
 * The placement requirement that keeps a task off a directory while another server has it, or while an earlier writer
 * may still write there. Pure.
 */
import type { DirectoryWriter } from '../../../model/dataset/reports.js';
import { findCommonVolume, listMountWriters, listWriters } from '../../../model/dataset/writers.js';
import { isHostFolder, isOnSharedStorage, resolveDevice } from '../../../model/directories/directory.js';
import {
  createSharedWriterError,
  describeSharedWriter,
  isUnreachableWriter,
  type SharedWriter,
} from '../../../model/directories/shared-writers.js';
import {
  expectsNoOtherWriter,
  adviseOnConflict,
  describeConflict,
  toWorkload,
  findMountOverlaps,
  hasServerData,
  isConflict,
  isSharedStorage,
  type MountOverlap,
  type Workload,
  type WorkloadMount,
} from '../../../model/directories/sharing.js';
import { classifyStorage } from '../../../model/directories/storage.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { assumeSharedPaths, getHostPathState } from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import { NO_ERROR, type TaskError } from '../../../model/reasons.js';
import { hasMounts } from '../../../model/service/local-volumes.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { isKeptForNextTask, withKeptVolumes } from '../../../model/volume/anonymous.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { mayHaveContainer } from '../tasks/task.js';
import { listTasksOnTrueCopy } from '../volumes/find.js';
import { formatNodeCount, type PlacementRequirement } from './filters/filter.js';
import type { NodeInfo } from './node-info.js';
import { findAwaitedWriter } from './shared-writer.js';

/**
 * Another workload that uses a directory that the task needs. In `overlap`, `own` is the task's mount and `other` is
 * the holder's.
 */
interface DirectoryHolder {
  workload: Workload;
  overlap: MountOverlap;
  /** Whether the holder's task is being stopped, so that the wait ends by itself. */
  isLeaving: boolean;
}

/** A node with the tasks that it has, or would have by then. */
export type OccupiedNode = Pick<NodeInfo, 'node' | 'listTasksWithMounts'>;

/**
 * Returns undefined if the task writes to no directory, or is a one-off run, which is meant to work beside its service.
 */
export function findDirectoryRequirement(task: Task, view: StoreView): DirectoryRequirement | undefined {
  if (task.run || !hasMounts(task)) return undefined;
  const workload = getWorkload(task, view);
  return workload.mounts.some(({ isWritable }) => isWritable)
    ? new DirectoryRequirement(task, workload, view)
    : undefined;
}

export const runsKnownServer = (task: Task, view: StoreView): boolean =>
  hasMounts(task) && hasServerData(getWorkload(task, view), [...view.nodes.values()], view);

/** Cached because each placement compares its task with all other tasks on the node. */
const workloadCache = new WeakMap<Task, { service: Service | undefined; workload: Workload }>();

function getWorkload(task: Task, view: StoreView): Workload {
  const service = view.services.get(task.service_id);
  const cached = workloadCache.get(task);
  if (cached && cached.service === service) return cached.workload;
  const workload = toWorkload(withKeptVolumes(task), service);
  workloadCache.set(task, { service, workload });
  return workload;
}

export class DirectoryRequirement implements PlacementRequirement {
  readonly key: string;
  readonly dependsOnNodeOnly = false;
  readonly #task: Task;
  readonly #workload: Workload;
  readonly #view: StoreView;
  readonly #mayConflict: boolean;
  #completePaths: ((node: Node) => Node) | undefined;
  #volumeHolders: DirectoryHolder[] | undefined;
  #remoteTasks: Task[] | undefined;
  #nearbyWriters: DirectoryWriter[] | undefined;
  #awaited: { writer: SharedWriter | undefined } | undefined;

  constructor(task: Task, workload: Workload, view: StoreView) {
    this.key = `${task.service_id}@${task.spec_version.index} ${task.slot}`;
    this.#task = task;
    this.#workload = workload;
    this.#view = view;
    this.#mayConflict =
      workload.mounts.some(({ mayConflict, isSoleTask }) => mayConflict && isSoleTask) || runsKnownServer(task, view);
  }

  fits(info: OccupiedNode): boolean {
    return !this.#findWriter() && !this.#findHolder(info) && !this.#describeUnresolved(info);
  }
  listRejections(info: OccupiedNode): string[] {
    const holder = this.#findHolder(info);
    const writer = this.#findWriter();
    const conflict = holder
      ? describeConflict(this.#workload, holder.workload, holder.overlap)
      : writer && describeSharedWriter(writer);
    return [conflict ?? this.#describeUnresolved(info)].filter((text) => text !== '');
  }
  explain(count: number): string {
    return `data directory in use on ${formatNodeCount(count)}`;
  }

  /**
   * Returns the error for a task that fits on no node, or undefined if its directories are not the cause. `candidates`
   * are the nodes that would otherwise accept the task.
   */
  getError(candidates: readonly OccupiedNode[]): TaskError | undefined {
    const writer = this.#findWriter();
    if (writer) return isUnreachableWriter(writer) ? createSharedWriterError(writer, this.#view) : NO_ERROR;
    const holders = candidates.flatMap((info) => this.#findHolder(info) ?? []);
    const [holder] = holders;
    const err = candidates.map((info) => this.#describeUnresolved(info)).find((text) => text !== '');
    if (!holder) return err === undefined ? undefined : { err, reason_code: 'awaits_path' };
    if (holders.some(({ isLeaving }) => isLeaving)) return NO_ERROR;
    const sides = [this.#workload, holder.workload, holder.overlap] as const;
    return {
      err: `${describeConflict(...sides)}. ${adviseOnConflict(...sides, true)}`,
      reason_code: 'directory_in_use',
    };
  }

  /**
   * Returns why the task must wait for the node to report where one of its host folders leads, or "". The folder may be
   * a symlink to the data folder of another service's server. The task waits only if that would be a conflict, and the
   * node has reported on the other folder, which shows that it can report on this one too.
   */
  #describeUnresolved(info: OccupiedNode): string {
    const isUnknown = ({ directory }: WorkloadMount): boolean =>
      getHostPathState(info.node, directory.path).content === 'unknown';
    const sources = listHostBinds(this.#task).map(({ path }) => path);
    const unresolved = listWrittenFolders(this.#workload).filter(
      (mount) => sources.includes(mount.directory.path) && isUnknown(mount),
    );
    for (const own of unresolved) {
      const wouldConflict = (other: Workload, { directory, expanded }: WorkloadMount): boolean => {
        const linked = { ...this.#workload, mounts: [{ ...own, directory, expanded }] };
        return findMountOverlaps(linked, other, info.node, this.#view).some(isConflict);
      };
      const other = [...info.listTasksWithMounts()]
        .map((task) => getWorkload(task, this.#view))
        .concat(this.#listRivals(({ node_id }) => node_id === info.node.id).map(({ workload }) => workload))
        .filter(({ service }) => service !== this.#workload.service)
        .find((one) => listWrittenFolders(one).some((mount) => !isUnknown(mount) && wouldConflict(one, mount)));
      if (other)
        return `node ${getNodeName(info.node)} has not said yet whether ${own.directory.path} leads to the data of ${other.service}`;
    }
    return '';
  }

  #findWriter(): SharedWriter | undefined {
    return (this.#awaited ??= { writer: findAwaitedWriter(this.#task, this.#workload, this.#view) }).writer;
  }

  #findHolder(info: OccupiedNode): DirectoryHolder | undefined {
    if (!this.#mayConflict) return undefined;
    const holders = [
      ...this.#listTasksOnNode(info).flatMap((task) => this.#compareTask(task, info.node)),
      ...this.#findLastWriters(this.#withSharedPaths(info.node)),
      ...this.#findOnTrueCopies(),
      ...this.#findOnOtherNodes(this.#withSharedPaths(info.node)),
    ];
    return holders.find(({ isLeaving }) => !isLeaving) ?? holders[0];
  }

  /** Callers omit the task that this one follows, to free its resources. It still has its directories. */
  #listTasksOnNode(info: OccupiedNode): Task[] {
    const followed = this.#view.tasks.get(this.#task.follows);
    const isOnNode = followed?.node_id === info.node.id && occupiesNode(followed);
    return [...info.listTasksWithMounts(), ...(isOnNode ? [followed] : [])];
  }

  #compareTask(other: Task, node: Node | undefined): DirectoryHolder[] {
    const { service_id, slot, node_id, desired_state } = this.#task;
    const isLeaving =
      !isDesiredToRun(this.#view.tasks.get(other.id) ?? other) || !this.#view.services.get(other.service_id);
    // Within a slot, or a node of a global service (slot 0), the orchestrator decides when a task replaces another. But
    // it does not wait for a node that is down, which may return and learn of the new task before the old one's stop.
    const isSameSlot =
      other.service_id === service_id && (slot === 0 ? other.node_id === node_id : other.slot === slot);
    if (isSameSlot && !(isLeaving && desired_state === 'running')) return [];
    const workload = getWorkload(other, this.#view);
    // The task may be that of a removed service under a new name. This wait ends by itself, so it needs no fact.
    const mayBeFormer = !this.#view.services.get(other.service_id) && workload.stack === this.#workload.stack;
    return this.#compare(workload, node, isLeaving, mayBeFormer);
  }
  #compare(workload: Workload, node: Node | undefined, isLeaving: boolean, mayBeFormer = false): DirectoryHolder[] {
    // Each node has a tmpfs volume of its own, so a task would not wait there, but leave the volume's other users.
    const areSoleWriters = ({ own, other }: MountOverlap): boolean =>
      [own, other].every(expectsNoOtherWriter) && own.isSoleTask && classifyStorage(own.expanded).kind !== 'memory';
    return findMountOverlaps(this.#workload, workload, node && this.#withSharedPaths(node), this.#view)
      .filter((overlap) => isConflict(overlap) || (mayBeFormer && areSoleWriters(overlap)))
      .map((overlap) => ({ workload, overlap, isLeaving }));
  }

  /** Returns the other services that have started on a directory which may be one of the task's. */
  #listRivals(matches: (writer: DirectoryWriter) => boolean): { service: Service; workload: Workload }[] {
    const view = this.#view;
    const volumes = new Set(this.#workload.mounts.map(({ directory }) => directory.volume));
    this.#nearbyWriters ??= listWriters(
      [...view.datasets.values()].filter(({ location }) => volumes.has(resolveDevice(location).volume)),
    ).filter(({ service }) => service !== this.#task.service_name);
    return [...new Set(this.#nearbyWriters.filter(matches).map(({ service }) => service))]
      .flatMap((name) => view.services.byName(name) ?? [])
      .map((service) => ({ service, workload: getServiceWorkload(service, view) }));
  }

  /** A service keeps its directories between two of its tasks, and while it is stopped, until another one has had them. */
  #findLastWriters(node: Node): DirectoryHolder[] {
    const view = this.#view;
    const name = this.#task.service_name;
    const isShared = this.#workload.mounts.some((mount) => isOnSharedStorage(mount, [node]));
    const isNear = (writer: DirectoryWriter): boolean =>
      writer.node_id === node.id || findCommonVolume(view, name, writer) !== undefined;
    const listWritersOfFiles = (service: string, mount: WorkloadMount): DirectoryWriter[] =>
      listMountWriters(view, mount, [node]).filter((writer) => {
        const other = this.#withSharedPaths(view.nodes.get(writer.node_id) ?? node);
        const sharesStorage = [node, other].every((each) => isOnSharedStorage(mount, [each]));
        return writer.service === service && (isNear(writer) || sharesStorage);
      });
    return this.#listRivals((writer) => isShared || isNear(writer)).flatMap(({ service, workload }) =>
      this.#compare(workload, node, false).filter(({ overlap: { own, other } }) => {
        const writers = listWritersOfFiles(workload.service, other);
        if (findLastOrder(writers) <= findLastOrder(listWritersOfFiles(name, own))) return false;
        const volume = writers.flatMap((writer) => findCommonVolume(view, name, writer) ?? [])[0];
        if (!volume && !isOnSharedStorage(other, [node])) return this.#mayReturn(service, node);
        const home = view.nodes.get(volume?.node_id ?? '');
        return (home ? [home] : [...view.nodes.values()]).some((each) => mayRunOnNode(service, each));
      }),
    );
  }

  /** Whether the service may get a task on the node again. */
  #mayReturn(service: Service, node: Node): boolean {
    const isElsewhere = (task: Task): boolean =>
      task.node_id !== node.id && isDesiredToRun(task) && mayHaveContainer(task, this.#view);
    const hasLeft =
      service.spec.mode.replicated?.replicas === 1 && [...this.#view.tasks.byService(service.id)].some(isElsewhere);
    return mayRunOnNode(service, node) && !hasLeft;
  }

  /**
   * Finds holders on the node with the true copy of each volume. The task waits for that copy, rather than starting
   * with an empty volume on another node.
   */
  #findOnTrueCopies(): DirectoryHolder[] {
    const view = this.#view;
    return (this.#volumeHolders ??= this.#workload.mounts
      .flatMap(({ directory }) => (isHostFolder(directory) ? [] : [...view.volumes.byName(directory.volume)]))
      .filter(({ services, has_driver }) => !has_driver && services.includes(this.#task.service_name))
      .flatMap((volume) => listTasksOnTrueCopy(view, volume))
      .filter((task) => mayHaveContainer(task, view) && task.service_id !== this.#task.service_id)
      .flatMap((task) => this.#compareTask(task, view.nodes.get(task.node_id))));
  }

  #withSharedPaths(node: Node): Node {
    return (this.#completePaths ??= assumeSharedPaths(this.#view.nodes.values()))(node);
  }

  #findOnOtherNodes(node: Node): DirectoryHolder[] {
    if (!this.#workload.mounts.some((mount) => isOnSharedStorage(mount, [node]))) return [];
    const view = this.#view;
    this.#remoteTasks ??= [...view.tasks.values()].filter(
      (task) =>
        task.spec.container_spec.mounts.length > 0 &&
        mayHaveContainer(task, view) &&
        this.#compareTask(task, view.nodes.get(task.node_id)).length > 0,
    );
    return this.#remoteTasks.flatMap((task) => {
      const other = task.node_id === node.id ? undefined : view.nodes.get(task.node_id);
      const nodes = other ? [this.#withSharedPaths(other)] : [];
      return nodes
        .flatMap((each) => this.#compareTask(task, each))
        .filter(({ overlap }) => isSharedStorage(overlap, [node], nodes));
    });
  }
}

const findLastOrder = (writers: readonly DirectoryWriter[]): number =>
  Math.max(0, ...writers.map(({ is_open, order }) => (is_open ? Infinity : order)));

const mayRunOnNode = (service: Service, node: Node): boolean =>
  service.spec.mode.replicated?.replicas !== 0 && fitsPlacement(node, service);

const listWrittenFolders = ({ mounts }: Workload): WorkloadMount[] =>
  mounts.filter(({ mayConflict, directory }) => mayConflict && isHostFolder(directory));

const serviceWorkloadCache = new WeakMap<Service, Workload>();

function getServiceWorkload(service: Service, view: StoreView): Workload {
  const anonymous_volumes = [...view.volumes.byOwner(service.spec.name)].flatMap(({ name, anonymous }) =>
    anonymous && isKeptForNextTask(service.spec, anonymous) ? { name, target: anonymous.target } : [],
  );
  const describe = (): Workload =>
    toWorkload(withKeptVolumes({ ...buildFirstSlotTask(service.spec, service.id), anonymous_volumes }), service);
  return anonymous_volumes.length > 0 ? describe() : serviceWorkloadCache.getOrInsertComputed(service, describe);
}
