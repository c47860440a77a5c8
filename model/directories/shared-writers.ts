/**
 * Decides when a task keeps its directory on shared storage, although its node is down or it was told to stop. Other
 * nodes reach the same files, so nothing else keeps a second writer away.
 */
import type { Cluster, Node, OnLoss, Service, ServiceSpec, Task } from '../../proto/types.js';
import { findDatabase, type WriterView } from '../dataset/writers.js';
import { ON_LOSS_LABEL } from '../labels.js';
import { formatNodeArgument, getNodeName } from '../node/name.js';
import type { TaskError } from '../reasons.js';
import { formatTaskName } from '../task/name.js';
import { hasUnconfirmedEnd, mayStillWrite } from '../task/writing.js';
import type { MountingTask } from '../volume/names.js';
import { areOverlapping, formatDirectory, isOnSharedStorage, type DirectoryMount } from './directory.js';
import {
  expectsNoOtherWriter,
  adviseOnSharing,
  toWorkload,
  type Workload,
  type WorkloadMount,
  type WorkloadService,
} from './sharing.js';
import { hasState, mayHaveExclusiveData } from './state.js';
import { classifyStorage } from './storage.js';

/** The parts of the store that these rules read. */
interface SharedWriterView extends WriterView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { get(id: string): Service | undefined; byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task> };
  cluster(): Cluster | undefined;
}

/** A mount on shared storage that tolerates only one writer. */
interface ExclusiveMount {
  mount: WorkloadMount;
  isDatabase: boolean;
  /** It has the data of an unknown program, which may keep a database of its own there. */
  hasData: boolean;
  /** What the user has chosen for it. */
  onLoss: OnLoss;
}

/** A task that no other may succeed on the directory of `mount` yet. */
export interface SharedWriter {
  task: Task;
  node: Node;
  mount: WorkloadMount;
  isDatabase: boolean;
}

/** `service` is that of the task, unless it was removed. */
export function listExclusiveMounts(
  task: MountingTask,
  service: WorkloadService | undefined,
  view: WriterView,
): ExclusiveMount[] {
  const workload = toWorkload(task, service);
  const spec = service?.spec;
  const labels = spec?.labels ?? task.service_labels;
  return workload.mounts.flatMap((mount) => {
    if (!mount.mayConflict || !mayBeShared(mount)) return [];
    const nodes = [...view.nodes.values()];
    if (!isOnSharedStorage(mount, nodes)) return [];
    const isDatabase = hasDatabase(workload, mount, nodes, view);
    const onLoss = readOnLoss(mount, labels, spec);
    const isSoleWriter = expectsNoOtherWriter(mount) && mount.isSoleTask && !spec?.mode.global;
    const hasData = isSoleWriter && mayHaveExclusiveData(task, mount.expanded);
    const isExclusive =
      isDatabase || hasData || (isSoleWriter && (onLoss === 'wait' || hasState('second_writer', mount.expanded)));
    return isExclusive ? { mount, isDatabase, hasData, onLoss } : [];
  });
}

/** Whether it is worth asking the nodes: a host folder may turn out to be on a shared file system. */
export const mayBeShared = ({ expanded }: DirectoryMount): boolean =>
  ['shared', 'folder'].includes(classifyStorage(expanded).kind);

/** Replicas on one directory are made for that, unless their image or command shows a server. */
export const hasDatabase = (
  { server, service }: Workload,
  mount: WorkloadMount,
  nodes: readonly Node[],
  view: WriterView,
): boolean =>
  (mount.dataPath !== undefined && !server?.kind.mayBeCache) ||
  (mount.isSoleTask && findDatabase(view, service, mount, nodes) !== undefined);

function readOnLoss(
  { source }: WorkloadMount,
  labels: Readonly<Record<string, string>>,
  spec: ServiceSpec | undefined,
): OnLoss {
  const policy = spec?.volumes.find((candidate) => candidate.source === source)?.on_loss ?? 'inherit';
  const label = labels[ON_LOSS_LABEL];
  return policy === 'inherit' && (label === 'wait' || label === 'empty') ? label : policy;
}

/** Whether the mount's task stays the only writer while its host does not answer. */
function waitsForLostHost(
  { isDatabase, hasData, onLoss }: ExclusiveMount,
  cluster: Pick<Cluster, 'spec'> | undefined,
): boolean {
  if (onLoss !== 'inherit') return onLoss !== 'empty';
  return (isDatabase || hasData) && cluster?.spec.on_loss !== 'empty';
}

/** Returns one entry for each directory that the task keeps. */
export function listKeptDirectories(task: Task, view: SharedWriterView): SharedWriter[] {
  const node = view.nodes.get(task.node_id);
  if (!node || task.spec.container_spec.mounts.length === 0 || !hasUnconfirmedEnd(task)) return [];
  const service = view.services.byName(task.service_name);
  const kept = listExclusiveMounts(task, service, view).filter(
    (exclusive) => mayStillWrite(task, node) || waitsForLostHost(exclusive, view.cluster()),
  );
  return kept
    .map(({ mount, isDatabase }) => ({ task, node, mount, isDatabase }))
    .filter((writer) => node.status.state !== 'down' || !hasFailedOver(writer, service, view));
}

/**
 * Whether a later task has run on the same directory from another node, as under earlier settings. A wait for the old
 * task would then only keep the service down.
 */
function hasFailedOver({ task, mount }: SharedWriter, service: Service | undefined, view: SharedWriterView): boolean {
  const isSuccessor = ({ slot, node_id, running_since, created_at }: Task): boolean =>
    slot === task.slot && node_id !== task.node_id && running_since !== '' && created_at > task.created_at;
  return [...view.tasks.byService(service?.id ?? task.service_id)]
    .filter(isSuccessor)
    .flatMap((successor) => toWorkload(successor, service).mounts)
    .some(({ directory }) => areOverlapping(directory, mount.directory));
}

/** Returns what `old` keeps of the directories to which `next`, a later task of its service, would write. */
export const findKeptDirectory = (old: Task, next: Workload, view: SharedWriterView): SharedWriter | undefined =>
  listKeptDirectories(old, view).find(({ mount }) =>
    next.mounts.some(({ mayConflict, directory }) => mayConflict && areOverlapping(directory, mount.directory)),
  );

/** Whether the writer's node cannot stop it, so that a wait does not end by itself. */
export const isUnreachableWriter = ({ node: { status } }: SharedWriter): boolean =>
  status.state === 'down' && !status.has_left;

export const describeSharedWriter = ({ task, node, mount }: SharedWriter): string =>
  `${formatTaskName(task)} may still write to the shared ${formatDirectory(mount.named)} on node ${getNodeName(node)}`;

export function adviseOnSharedWriter(writer: SharedWriter, { nodes }: SharedWriterView): string {
  const sharing = writer.isDatabase ? [] : [adviseOnSharing(writer.mount)];
  return [adviseOnWriterNode(writer.node, nodes), ...sharing].join('. ');
}

function adviseOnWriterNode(node: Node, nodes: SharedWriterView['nodes']): string {
  if (node.status.state !== 'down' || node.status.host_reachable)
    return 'Restart swarmd or the engine on that host, or switch the host off';
  const removal = `swarm node rm ${node.manager_status ? '--force ' : ''}${formatNodeArgument(node, nodes)}`;
  return `Bring the node back. Or make sure that its host is off, and use "${removal}"`;
}

export function createSharedWriterError(writer: SharedWriter, view: SharedWriterView): TaskError {
  const state = writer.node.status.host_reachable ? 'is down although its host answers' : 'is down';
  return {
    err: `${describeSharedWriter(writer)}, which ${state}, so no second writer starts. ${adviseOnSharedWriter(writer, view)}`,
    reason_code: 'awaits_volume',
  };
}
