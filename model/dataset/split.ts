/**
 * Decides whether a change gives the tasks of a service separate copies of a directory, one on each node. Such tasks
 * wait for no data, so nothing later would stop them. The datasets say where data is, and whose it has been.
 */
import type { ServerKind } from '../../lib/programs.js';
import type { Node, Service, ServiceSpec } from '../../proto/types.js';
import { toWorkload } from '../directories/sharing.js';
import { classifyStorage, type MountStorage } from '../directories/storage.js';
import { containsLocation, isSameLocation, type TrackedMount } from '../directories/write-records.js';
import { isDeclaredShared, mayHaveData } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isSharedBy, isSoleUser, resolveSharing } from '../volume/binding.js';
import { isServiceBoundTo } from '../volume/copies.js';
import { declaresCopies, withSharing, type SharingView } from '../volume/default-sharing.js';
import { isNamedBySlot } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { hasLocalData, listAllowedNodes } from '../warnings/volume-context.js';
import { StackComparison, type ComparisonView, type ProposedServices } from './comparison.js';
import { getServiceMounts, type ServiceMounts } from './service-mounts.js';
import {
  findLastSpec,
  hasChanged,
  isOpen,
  listDirectoryUses,
  listOwnUses,
  listPathStates,
  type DataUse,
  type DataView,
} from './use.js';

export interface SplitDirectory {
  /**
   * - `split`: there is data, or a database, and tasks on other nodes get another copy.
   * - `excluded`: the tasks have separate copies, and may no longer run where any of the data is.
   * - `unwritten`: the tasks get separate copies, and nothing shows that they keep data there.
   * - `dropped_options`: only the nodes that have the volume keep the driver options that lead to its data.
   */
  kind: 'split' | 'excluded' | 'unwritten' | 'dropped_options';
  spec: ServiceSpec;
  mount: TrackedMount;
  dataNodes: Node[];
  /** The database server that keeps its data in the directory. */
  server: ServerKind | undefined;
  /** The other services that write to it. */
  writers: string[];
}

/** One mount of a proposed service. All specifications say which volumes their replicas share. */
interface MountChange {
  spec: ServiceSpec;
  mount: TrackedMount;
  /** Whether the replicas get copies by default, as for logs. */
  isSeparate: boolean;
  /** The service, and those that it continues. */
  names: readonly string[];
  /** Their last specifications. */
  formerSpecs: readonly ServiceSpec[];
  /** The other services, as they are after the change. */
  listPeers: () => ServiceSpec[];
}

type SplitView = ComparisonView & SharingView & { services: { values(): Iterable<Service> } };

export interface ProposedReplicas extends ProposedServices {
  /** The names of the new services that get `docker_semantics`. */
  docker_services?: readonly string[];
}

export function findSplitDirectories(view: SplitView, proposed: ProposedReplicas): SplitDirectory[] {
  const { changes } = new StackComparison(view, proposed);
  const listSpecs = (): ServiceSpec[] => {
    const replaced = new Set([...proposed.remove_services, ...proposed.specs.map(({ name }) => name)]);
    const stored = Array.from(view.services.values(), ({ spec }) => spec);
    return [...proposed.specs, ...stored.filter(({ name }) => !replaced.has(name))];
  };
  return proposed.specs.flatMap((written) => {
    const mounts = getServiceMounts(written).all;
    if (mounts.length === 0) return [];
    const { name } = written;
    const stored = view.services.byName(name);
    const docker_semantics = stored?.docker_semantics ?? proposed.docker_services?.includes(name) ?? false;
    const next = withSharing(view, stored, { spec: written, docker_semantics }, proposed.specs);
    const spec = resolveSharing(next);
    const names = [name, ...(changes.find((change) => change.mounts.spec === written)?.predecessors ?? [])];
    const formerSpecs = names.flatMap((each) => findFormerSpec(view, each) ?? []);
    const listPeers = (): ServiceSpec[] => listSpecs().filter((other) => other.name !== name);
    return mounts
      .filter((mount, index) => mounts.findIndex(({ source }) => source === mount.source) === index)
      .flatMap((mount) => {
        const isSeparate = next.separate_volumes.includes(mount.source);
        return judgeMount(view, { spec, mount, isSeparate, names, formerSpecs, listPeers }) ?? [];
      });
  });
}

function findFormerSpec(view: SplitView, name: string): ServiceSpec | undefined {
  const stored = view.services.byName(name);
  if (stored) return resolveSharing(stored);
  const [last] = listOwnUses(view, name).flatMap((use) => findLastSpec(view, use) ?? []);
  return last && resolveSharing(withSharing(view, undefined, { spec: last }));
}

function judgeMount(view: DataView, change: MountChange): SplitDirectory | undefined {
  const { spec, mount, names } = change;
  const former = change.formerSpecs.flatMap((formerSpec) => {
    const same = getServiceMounts(formerSpec).all.find((each) => isSameLocation(each, mount));
    return same ? { spec: formerSpec, mount: same } : [];
  });
  const found = { spec, mount, dataNodes: [], server: undefined, writers: [] };
  if (former.some((old) => dropsOptions(view, old, change))) return { ...found, kind: 'dropped_options' };
  if (!usesCopyOfNode(view, spec, mount)) return undefined;

  const mounts = getServiceMounts(spec);
  const peers = change.listPeers().filter((peer) => findSameMounts(peer, mount).length > 0);
  // A job is placed where the service with that volume has its data.
  if (isJob(spec) && mount.volume !== '' && peers.some((peer) => !isJob(peer))) return undefined;
  const isCache = mounts.isMarkedAsCache(mount) || !mounts.mayHoldData(mount);
  const uses = listDirectoryUses(view, mount);
  const server = findServer(spec, mount);
  const hasDatabase = server ? !(server.mayBeCache && isCache) : uses.some(({ database }) => database !== '');
  const isDatabase = hasDatabase && mount.isWritable && !spec.quorum?.group;
  const data = uses.filter(
    (use) => (isDatabase || !isCache) && (hasChanged(use) || (isOpen(use) && (isDatabase || mounts.holdsData(use)))),
  );
  const ownData = data.filter(({ owner }) => names.includes(owner));
  const writers = peers.filter((peer) => findSameMounts(peer, mount).some(({ isWritable }) => isWritable));
  const dataNodes = listDataNodes(view, mount, data);
  const facts = { ...found, dataNodes, server, writers: writers.map(({ name }) => name) };

  const isDeclared = asksForCopies(spec, mount);
  const nodes = listTaskNodes(view, spec);
  const excludesData = (each: ServiceSpec): boolean =>
    dataNodes.length > 0 && !listTaskNodes(view, each).some((node) => dataNodes.includes(node));
  const withCopies = former.filter((old) => usesCopyOfNode(view, old.spec, old.mount));
  if (nodes.length > 0 && excludesData(spec) && (ownData.length > 0 || !isDeclared))
    return withCopies.some((old) => excludesData(old.spec)) ? undefined : { ...facts, kind: 'excluded' };

  // A second server finds no room beside the first one, so it would start on the next node that joins.
  const isSpread = (each: ServiceSpec): boolean =>
    !listSharedVolumes(each).length &&
    (listTaskNodes(view, each).length > 1 || (isDatabase && !each.task_template.placement?.constraints.length));
  // Without a specification that has had tasks, only the copies show how the service has run.
  const wasSplit = former.some((old) => old.spec.mode.replicated?.replicas !== 0)
    ? withCopies.some((old) => isSpread(old.spec))
    : new Set(ownData.map(({ node_id }) => node_id)).size > 1;
  if (wasSplit || !isSpread(spec) || (change.isSeparate && !isDatabase)) return undefined;

  // A file may ask for copies from the start. That is no consent to split a database that has had one server.
  const wasOneCopy = former.some((old) => isDatabase || !asksForCopies(old.spec, old.mount));
  if (isDeclared) return wasOneCopy && (isDatabase || ownData.length > 0) ? { ...facts, kind: 'split' } : undefined;
  if (isDatabase || data.length > 0) return { ...facts, kind: 'split' };
  return mount.isWritable || (mount.volume !== '' && writers.length > 0) ? { ...facts, kind: 'unwritten' } : undefined;
}

/** Whether only one of two versions of a service has a directory with data, which all its tasks are meant to see. */
export function differInCommonData(earlier: ServiceSpec, spec: ServiceSpec): boolean {
  const [old, next] = [getServiceMounts(earlier), getServiceMounts(spec)];
  const task = buildFirstSlotTask(spec);
  const hasOwnCopy = (mount: TrackedMount): boolean =>
    isNamedBySlot(mount.source, task) ||
    (!isSoleUser(spec, mount.source, task) && asksForCopies(spec, next.findAt(mount.target) ?? mount));
  const hasFurtherData = (one: ServiceMounts, other: ServiceMounts): boolean =>
    one.writable.some(
      (mount) => one.holdsData(mount) && !hasOwnCopy(mount) && !other.all.some((each) => containsLocation(each, mount)),
    );
  return hasFurtherData(old, next) || hasFurtherData(next, old);
}

const findSameMounts = (spec: ServiceSpec, mount: TrackedMount): TrackedMount[] =>
  getServiceMounts(spec).all.filter((each) => isSameLocation(each, mount));

const findStorage = ({ task_template }: ServiceSpec, { source }: TrackedMount): MountStorage | undefined =>
  task_template.container_spec.mounts
    .filter((mount) => mount.source === source)
    .map((mount) => classifyStorage(mount))[0];

/** A mount without options accepts any existing volume of its name, since somebody may have created that by hand. */
function dropsOptions(view: DataView, old: Pick<MountChange, 'spec' | 'mount'>, { spec, mount }: MountChange): boolean {
  if (old.mount.source !== mount.source || findStorage(spec, mount)?.kind !== 'volume') return false;
  const hadOptions = old.spec.task_template.container_spec.mounts.some(
    ({ source, volume_options }) =>
      source === mount.source && Object.keys(volume_options?.driver_config?.options ?? {}).length > 0,
  );
  // The options have never applied to a volume that was local before them.
  return hadOptions && ![...view.volumes.byName(mount.volume)].some(hasLocalData);
}

/** Whether the service has several tasks, each of which takes what its own node has under the mount's name. */
function usesCopyOfNode(view: DataView, spec: ServiceSpec, mount: TrackedMount): boolean {
  const { source } = mount;
  const storage = findStorage(spec, mount);
  if (isSoleUser(spec, source, buildFirstSlotTask(spec))) return false;
  if (storage?.kind === 'folder') {
    const path = cleanPath(storage.path);
    const isCommon = listPathStates(view.nodes.values(), mount).some(
      ({ shared, content }) => shared || content === 'special',
    );
    return mayHaveData(path) && !isDeclaredShared(spec, path) && !isCommon;
  }
  // Each node gets the same single file of a project, and programs rarely write to it.
  const isSettingsFile = spec.task_template.container_spec.project_mounts.some(
    ({ volume, file, is_data }) => volume === source && file !== '' && !is_data,
  );
  const hasDriver = [...view.volumes.byName(mount.volume)].some(({ has_driver }) => has_driver);
  return storage?.kind === 'volume' && !isSharedBy(spec, source) && !isSettingsFile && !hasDriver;
}

/** The purpose of a global service is to have something on each node. */
const asksForCopies = (spec: ServiceSpec, { source }: TrackedMount): boolean =>
  Boolean(spec.mode.global ?? spec.mode.global_job) || declaresCopies(spec, source);

const listSharedVolumes = (spec: ServiceSpec): string[] =>
  listLocalVolumes(spec.task_template).filter((source) => isSharedBy(spec, source));

/** A shared volume keeps all tasks on its node. A drained node counts, since its drain may end without a question. */
function listTaskNodes(view: DataView, spec: ServiceSpec): Node[] {
  const homes = listSharedVolumes(spec)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter((volume) => isServiceBoundTo(volume, spec.name) && hasLocalData(volume));
  return listAllowedNodes(spec, { nodes: [...view.nodes.values()] }).filter(
    ({ id, status }) => !status.has_left && homes.every(({ node_id }) => node_id === id),
  );
}

/** A use stays when its data moves on, so the open ones come first, and a volume's records say where it is. */
function listDataNodes(view: DataView, mount: TrackedMount, data: readonly DataUse[]): Node[] {
  if (data.length === 0) return [];
  const records = [...view.volumes.byName(mount.volume)].filter(hasLocalData);
  const places = [data.filter(isOpen), records, data].find((each) => each.length > 0) ?? [];
  return [...new Set(places.map(({ node_id }) => node_id))].flatMap((id) => view.nodes.get(id) ?? []);
}

function findServer(spec: ServiceSpec, { source }: TrackedMount): ServerKind | undefined {
  const { server, mounts } = toWorkload(buildFirstSlotTask(spec), { spec });
  const hasData = mounts.some((mount) => mount.source === source && mount.mayConflict && mount.dataPath !== undefined);
  return hasData ? server?.kind : undefined;
}
