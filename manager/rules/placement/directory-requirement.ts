/**
 * The placement requirement that keeps a task off a directory while another server has it, or while an earlier writer
 * may still write there. Pure.
 */
import { listDirectoryUses } from '../../../model/dataset/use.js';
import { isHostFolder, isOnSharedStorage, isSameDirectory } from '../../../model/directories/directory.js';
import { compareByTime, findLatestWrite } from '../../../model/directories/write-records.js';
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
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Node, Service, Task, Volume, WriteRecord } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { withDatasets } from '../datasets/view.js';
import { mayHaveContainer } from '../tasks/task.js';
import { listBoundServices, listTasksOnTrueCopy } from '../volumes/find.js';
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

/**
 * Returns undefined if the task writes to no directory, or is a one-off run, which is meant to work beside its service.
 */
export function findDirectoryRequirement(task: Task, view: StoreView): DirectoryRequirement | undefined {
  if (task.run || !task.spec.container_spec.mounts.some(({ read_only }) => !read_only)) return undefined;
  const workload = getWorkload(task, view);
  return workload.mounts.some(({ isWritable }) => isWritable)
    ? new DirectoryRequirement(task, workload, view)
    : undefined;
}

export const runsKnownServer = (task: Task, view: StoreView): boolean =>
  task.spec.container_spec.mounts.length > 0 && hasServerData(getWorkload(task, view), [...view.nodes.values()]);

/** Cached because each placement compares its task with all other tasks on the node. */
const workloadCache = new WeakMap<Task, { service: Service | undefined; workload: Workload }>();

function getWorkload(task: Task, view: StoreView): Workload {
  const service = view.services.get(task.service_id);
  const cached = workloadCache.get(task);
  if (cached && cached.service === service) return cached.workload;
  const workload = toWorkload(task, service);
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
  #remoteWriters: { holder: DirectoryHolder; other: Node }[] | undefined;
  #awaited: { writer: SharedWriter | undefined } | undefined;

  constructor(task: Task, workload: Workload, view: StoreView) {
    this.key = `${task.service_id}@${task.spec_version.index} ${task.slot}`;
    this.#task = task;
    this.#workload = workload;
    this.#view = view;
    this.#mayConflict =
      workload.mounts.some(({ mayConflict, isSoleTask }) => mayConflict && isSoleTask) || runsKnownServer(task, view);
  }

  fits(info: NodeInfo): boolean {
    return !this.#findWriter() && !this.#findHolder(info) && !this.#describeUnresolved(info);
  }
  listRejections(info: NodeInfo): string[] {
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
  getError(candidates: readonly NodeInfo[]): TaskError | undefined {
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
  #describeUnresolved(info: NodeInfo): string {
    const isUnknown = ({ directory }: WorkloadMount): boolean =>
      getHostPathState(info.node, directory.path).content === 'unknown';
    const sources = listHostBinds(this.#task).map(({ path }) => path);
    const unresolved = listWrittenFolders(this.#workload).filter(
      (mount) => sources.includes(mount.directory.path) && isUnknown(mount),
    );
    for (const own of unresolved) {
      const wouldConflict = (other: Workload, { directory, expanded }: WorkloadMount): boolean => {
        const linked = { ...this.#workload, mounts: [{ ...own, directory, expanded }] };
        return findMountOverlaps(linked, other, info.node).some(isConflict);
      };
      const other = [...info.listTasksWithMounts()]
        .map((task) => getWorkload(task, this.#view))
        .concat(listFolderOwners(this.#view, info.node).map(getServiceWorkload))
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

  #findHolder(info: NodeInfo): DirectoryHolder | undefined {
    if (!this.#mayConflict) return undefined;
    const holders = [
      ...this.#listTasksOnNode(info).flatMap((task) => this.#compareTask(task, info.node)),
      ...this.#findLastWriters(info.node),
      ...this.#findOnTrueCopies(),
      ...this.#findOnOtherNodes(this.#withSharedPaths(info.node)),
    ];
    return holders.find(({ isLeaving }) => !isLeaving) ?? holders[0];
  }

  /** Callers omit the task that this one follows, to free its resources. It still has its directories. */
  #listTasksOnNode(info: NodeInfo): Task[] {
    const followed = this.#view.tasks.get(this.#task.follows);
    const isOnNode = followed?.node_id === info.id && occupiesNode(followed);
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
    return findMountOverlaps(this.#workload, workload, node && this.#withSharedPaths(node))
      .filter((overlap) => isConflict(overlap) || (mayBeFormer && areSoleWriters(overlap)))
      .map((overlap) => ({ workload, overlap, isLeaving }));
  }

  /**
   * Finds services that wrote to the directory last. A service keeps its directories between two of its tasks, and
   * while it is stopped. `nodes` all reach the directory, so the latest of their records decides.
   */
  #findLastWriters(
    node: Node,
    nodes: readonly Node[] = [node],
    services: readonly string[] = listRecords(node).map(({ service }) => service),
  ): DirectoryHolder[] {
    const findLastWrite = (name: string, { named }: MountOverlap['own']): WriteRecord | undefined =>
      findLatestWrite(
        nodes.flatMap(listRecords).filter((record) => record.service === name && isSameDirectory(record, named)),
        compareByTime,
      );
    return [...new Set(services)].flatMap((name) => {
      const service = name === this.#task.service_name ? undefined : this.#view.services.byName(name);
      if (!service) return [];
      return this.#compare(getServiceWorkload(service), node, false).filter(({ overlap }) => {
        const [otherWrite, ownWrite] = [
          findLastWrite(name, overlap.other),
          findLastWrite(this.#task.service_name, overlap.own),
        ];
        return (
          otherWrite !== undefined &&
          (!ownWrite || compareByTime(otherWrite, ownWrite) > 0) &&
          this.#mayReturn(service, node)
        );
      });
    });
  }

  /** Whether the service may get a task on the node again. */
  #mayReturn(service: Service, node: Node): boolean {
    const { replicas } = service.spec.mode.replicated ?? {};
    if (replicas === 0 || !fitsPlacement(node, service)) return false;
    const isElsewhere = (task: Task): boolean =>
      task.node_id !== node.id && isDesiredToRun(task) && mayHaveContainer(task, this.#view);
    return replicas !== 1 || ![...this.#view.tasks.byService(service.id)].some(isElsewhere);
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
      .flatMap((volume) => {
        const node = view.nodes.get(volume.node_id);
        const others = listTasksOnTrueCopy(view, volume).filter(
          (task) => mayHaveContainer(task, view) && task.service_id !== this.#task.service_id,
        );
        return [
          ...others.flatMap((task) => this.#compareTask(task, node)),
          ...(node ? this.#findLastWritersOfCopy(volume, node) : this.#findLastWritersWithoutCopy(volume)),
          ...this.#findWritersOnRemovedNodes(volume),
        ];
      }));
  }

  /** After a move, a restore or a switchover, the records of the data's last writer are still on its former node. */
  #findLastWritersOfCopy(volume: Volume, node: Node): DirectoryHolder[] {
    const nodes = [...this.#view.nodes.values()];
    const elsewhere = this.#hasWritten(volume, node) ? [] : this.#findLastWriters(node, nodes, volume.services);
    return [...this.#findLastWriters(node), ...elsewhere];
  }

  /** A volume that starts again empty has no node until a task chooses one. That choice belongs to its last writer. */
  #findLastWritersWithoutCopy({ services }: Volume): DirectoryHolder[] {
    const nodes = [...this.#view.nodes.values()];
    return nodes.flatMap((node) => this.#findLastWriters(node, nodes, services));
  }

  /**
   * The records of a removed node are gone, but tasks still name the node on which their slot had data. Their service
   * comes before one that has never had the volume.
   */
  #findWritersOnRemovedNodes(volume: Volume): DirectoryHolder[] {
    const view = this.#view;
    const nodes = [...view.nodes.values()];
    const { service_id, data_node_id } = this.#task;
    const hasHadVolume =
      data_node_id !== '' ||
      hasRunOnRemovedNode(service_id, view) ||
      nodes.some((node) => this.#hasWritten(volume, node));
    if (hasHadVolume) return [];
    return listBoundServices(view, volume)
      .filter(({ id }) => hasRunOnRemovedNode(id, view))
      .filter((service) => nodes.some((node) => this.#mayReturn(service, node)))
      .flatMap((service) => this.#compare(getServiceWorkload(service), view.nodes.get(volume.node_id), false));
  }

  #hasWritten({ name }: Volume, node: Node): boolean {
    return listRecords(node).some(({ service, volume }) => volume === name && service === this.#task.service_name);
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
    const nodes = [...view.nodes.values()].map((other) => this.#withSharedPaths(other));
    this.#remoteWriters ??= nodes.flatMap((other) =>
      this.#findLastWriters(other, nodes).map((holder) => ({ holder, other })),
    );
    const lastWriters = this.#remoteWriters.flatMap(({ holder, other }) =>
      isSharedStorage(holder.overlap, [node], [other]) ? holder : [],
    );
    const running = this.#remoteTasks.flatMap((task) => {
      const otherNodes = nodes.filter(({ id }) => id === task.node_id && id !== node.id);
      const holders = otherNodes.length > 0 ? this.#compareTask(task, otherNodes[0]) : [];
      return holders.filter(({ overlap }) => isSharedStorage(overlap, [node], otherNodes));
    });
    return [...running, ...lastWriters];
  }
}

/** Returns the services that have a host folder on the node, also between two of their tasks. */
function listFolderOwners(view: StoreView, node: Node): Service[] {
  const data = withDatasets(view);
  return node.host_paths
    .flatMap(({ path }) => listDirectoryUses(data, { volume: '', path, device: '', data_folder: '' }))
    .flatMap((use) => (use.is_bound && use.node_id === node.id && view.services.byName(use.owner)) || []);
}

const listRecords = ({ description }: Node): WriteRecord[] => description?.write_records ?? [];

const hasRunOnRemovedNode = (serviceId: string, view: StoreView): boolean =>
  [...view.tasks.byService(serviceId)].some((task) => {
    const nodeId = task.running_since === '' ? task.data_node_id : task.node_id;
    return !task.run && nodeId !== '' && !view.nodes.get(nodeId);
  });

const listWrittenFolders = ({ mounts }: Workload): WorkloadMount[] =>
  mounts.filter(({ mayConflict, directory }) => mayConflict && isHostFolder(directory));

const serviceWorkloadCache = new WeakMap<Service, Workload>();

function getServiceWorkload(service: Service): Workload {
  return serviceWorkloadCache.getOrInsertComputed(service, () =>
    toWorkload(buildFirstSlotTask(service.spec, service.id), service),
  );
}
