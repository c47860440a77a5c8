/** Collects what the nodes' write records and the tasks say about the directories of a service. Pure. */
import { formatDirectory, isHostFolder, resolveDevice } from '../../../model/directories/directory.js';
import type { NodeWriteRecord } from '../../../model/directories/older-data.js';
import {
  buildWriteRecord,
  getChangeEpoch,
  getStartEpoch,
  isSameLocation,
  listWritableMounts,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { isDeclaredShared } from '../../../model/host-paths/binds.js';
import { getHostPathState, isMissingOrEmpty } from '../../../model/host-paths/entries.js';
import { getNodeName } from '../../../model/node/name.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { isAtLeast, isTerminal } from '../../../model/task/state.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { keepsWritesInMemory } from '../../../model/volume/write-gaps.js';
import { listAllowedNodes } from '../../../model/warnings/volume-context.js';
import type { Node, Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Cached per node object, because every placement and every write of a specification reads the records. */
const indexCache = new WeakMap<Node, WriteIndex>();

interface WriteIndex {
  /** Under the directory's name, and under its device. */
  byDirectory: ReadonlyMap<string, NodeWriteRecord[]>;
  byService: ReadonlyMap<string, NodeWriteRecord[]>;
  byFormerName: ReadonlyMap<string, NodeWriteRecord[]>;
  epochMax: number;
}

/**
 * A single file is expendable, since it is nearly always a configuration file that lacks `:ro`. So is an unused host
 * folder that is missing or empty.
 */
function getIndex(node: Node): WriteIndex {
  const cached = indexCache.get(node);
  if (cached) return cached;
  const writes = (node.description?.write_records ?? []).map((record): NodeWriteRecord => {
    const real = resolveDevice(record);
    const state = isHostFolder(real) ? getHostPathState(node, real.path) : undefined;
    const isExpendable =
      state !== undefined && (state.content === 'file' || (isMissingOrEmpty(state) && !record.in_use));
    const in_use = record.in_use && node.status.state === 'ready';
    const last_write = record.in_use && !in_use ? node.status.down_since || record.last_write : record.last_write;
    return { ...record, in_use, last_write, isExpendable, node: getNodeName(node), nodeId: node.id };
  });
  const index = {
    byDirectory: Map.groupBy(writes, (record) => formatDirectory(resolveDevice(record))),
    byService: Map.groupBy(writes, ({ service }) => service),
    byFormerName: Map.groupBy(writes, ({ former_name }) => former_name),
    epochMax: Math.max(0, ...writes.map(getStartEpoch)),
  };
  indexCache.set(node, index);
  return index;
}

function lookUp(node: Node, index: Exclude<keyof WriteIndex, 'epochMax'>, keys: Iterable<string>): NodeWriteRecord[] {
  return [...keys].flatMap((key) => getIndex(node)[index].get(key) ?? []);
}

export const findHighestEpoch = (view: StoreView): number =>
  [...view.nodes.values()].reduce((highest, node) => Math.max(highest, getIndex(node).epochMax), 0);

/** Returns the names that the service has had, and those that it has got after the store's time. */
function listNames(view: StoreView, name: string, formerName: string): Set<string> {
  const nodes = [...view.nodes.values()];
  const names = new Set([name]);
  const add = (other: string): unknown => other !== '' && !view.services.byName(other) && names.add(other);
  add(formerName);
  for (const known of names) {
    for (const node of nodes) {
      for (const { former_name } of lookUp(node, 'byService', [known])) add(former_name);
      for (const { service } of lookUp(node, 'byFormerName', [known])) add(service);
    }
  }
  return names;
}

/** Returns the records of the service, as they count for `spec`. */
export function listOwnWrites(view: StoreView, spec: ServiceSpec, formerName: string): NodeWriteRecord[] {
  const nodes = [...view.nodes.values()];
  const names = listNames(view, spec.name, formerName);
  const allowed = hasSingleTask(spec) && spec.task_template.placement ? listAllowedNodes(spec, { nodes }) : nodes;
  const stored = view.services.byName(spec.name);
  const current = stored && stored.spec !== spec ? listWritableMounts(buildFirstSlotTask(stored.spec)) : [];
  return nodes.flatMap((node) =>
    lookUp(node, 'byService', names).map((indexed) => {
      const real = resolveDevice(indexed);
      // The node may have found the present folder empty only before the task's first write.
      const isRefuted =
        indexed.isExpendable &&
        indexed.change_epoch > 0 &&
        isMissingOrEmpty(getHostPathState(node, real.path)) &&
        current.some((mount) => isSameLocation(mount, indexed));
      const record = isRefuted ? { ...indexed, isExpendable: false } : indexed;
      return isLocalFolder(node, spec, record) && !allowed.includes(node) ? { ...record, isOutOfReach: true } : record;
    }),
  );
}

const hasSingleTask = ({ mode }: ServiceSpec): boolean => (mode.replicated?.replicas ?? Infinity) <= 1;

function isLocalFolder(node: Node, spec: ServiceSpec, record: NodeWriteRecord): boolean {
  const real = resolveDevice(record);
  return isHostFolder(real) && !getHostPathState(node, real.path).shared && !isDeclaredShared(spec, real.path);
}

/** Returns the record's node, if the same location on another node would be another directory of the service. */
export function findOwningNode(view: StoreView, spec: ServiceSpec, record: NodeWriteRecord): Node | undefined {
  const node = view.nodes.get(record.nodeId ?? '');
  return node && hasSingleTask(spec) && isLocalFolder(node, spec, record) ? node : undefined;
}

/** Whether the mount has another path for the record's host folder, through a symbolic link on the record's node. */
export function leadsToRecordedFolder(view: StoreView, mount: TrackedMount, record: NodeWriteRecord): boolean {
  if (record.isOutOfReach || mount.data_folder !== record.data_folder) return false;
  const [mounted, recorded] = [resolveDevice(mount), resolveDevice(record)];
  if (!isHostFolder(mounted) || !isHostFolder(recorded) || mounted.path === recorded.path) return false;
  const node = [...view.nodes.values()].find((each) => getNodeName(each) === record.node);
  const resolveLinks = (path: string): string => (node && getHostPathState(node, path).real_path) || path;
  return resolveLinks(mounted.path) === resolveLinks(recorded.path);
}

/** Returns the records that have another path for the mount's host folder. */
export const listLinkedWrites = (view: StoreView, mount: TrackedMount): NodeWriteRecord[] =>
  [...view.nodes.values()]
    .flatMap((node) => [...getIndex(node).byDirectory.values()].flat())
    .filter((record) => leadsToRecordedFolder(view, mount, record));

/** Returns the one of the nodes on which the service has last changed a file in the host folder. */
export function findLastWriterNode(nodes: readonly Node[], service: string, path: string): Node | undefined {
  const getEpoch = (node: Node): number =>
    Math.max(
      0,
      ...lookUp(node, 'byDirectory', [formatDirectory({ volume: '', path })]).map((record) =>
        record.service === service ? getChangeEpoch(record) : 0,
      ),
    );
  return nodes.filter((node) => getEpoch(node) > 0).sort((a, b) => getEpoch(b) - getEpoch(a))[0];
}

/** Returns all records of the services that have used one of the directories. */
export function listWritesOfUsers(view: StoreView, mounts: readonly TrackedMount[]): NodeWriteRecord[] {
  const nodes = [...view.nodes.values()];
  const keys = new Set(mounts.flatMap((mount) => [mount, resolveDevice(mount)]).map(formatDirectory));
  const users = new Set(nodes.flatMap((node) => lookUp(node, 'byDirectory', keys)).map(({ service }) => service));
  return nodes.flatMap((node) => lookUp(node, 'byService', users));
}

/** Returns records for the tasks that may write before their nodes report it. */
export function inferWrites(view: StoreView, service: Service): NodeWriteRecord[] {
  return [...view.tasks.byService(service.id)].flatMap((task) => {
    const node = view.nodes.get(task.node_id);
    return node ? listWritableMounts(task).flatMap((mount) => inferWrite(service, task, node, mount) ?? []) : [];
  });
}

function inferWrite({ spec }: Service, task: Task, node: Node, mount: TrackedMount): NodeWriteRecord | undefined {
  if (isReproducibleVolume(task, spec, mount.volume) && !task.status.written_volumes.includes(mount.volume))
    return undefined;
  const in_use = !isTerminal(task.status.state) && node.status.state === 'ready';
  const hasRun = task.running_since !== '';
  const record = {
    ...buildWriteRecord(task, mount),
    start_epoch: task.data_epoch,
    last_write: task.updated_at,
    in_use,
    node: getNodeName(node),
    nodeId: node.id,
  };
  if (!hasRun) return in_use && isAtLeast(task.desired_state, 'running') ? { ...record, isStarting: true } : undefined;

  const reported = lookUp(node, 'byService', [task.service_name]).find((each) => isSameLocation(each, mount));
  // Such a program confirms writes without changing a file, and saves them when it is stopped.
  if (in_use && keepsWritesInMemory(task.spec.container_spec, mount.target))
    return { ...record, change_epoch: task.data_epoch, epoch: task.data_epoch };
  // A task's status may arrive before the record that says that it is ready.
  if (reported && reported.change_epoch >= task.data_epoch) return { ...reported, epoch: task.data_epoch };
  return in_use && !reported ? { ...record, isStarting: true } : undefined;
}

/** Whether the node has yet to report what the task, which has ended, has written. */
export function isRecordOpen(view: StoreView, task: Task): boolean {
  const node = view.nodes.get(task.node_id);
  const mounts = listWritableMounts(task);
  const isOpen = (record: NodeWriteRecord): boolean =>
    record.in_use && record.epoch < task.data_epoch && mounts.some((mount) => isSameLocation(record, mount));
  return node !== undefined && lookUp(node, 'byService', [task.service_name]).some(isOpen);
}
